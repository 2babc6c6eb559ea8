import { type AllowanceId, allowanceIds, allowanceTable } from './allowance-table.ts';

/** The options of `simulate` that withhold allowances. */
export interface Strictness {
  readonly strict?: boolean | undefined;
  /** Ids, separated by commas. */
  readonly without?: string | undefined;
}

/** Returns the allowances that a run does not get. @throws Error for an unknown id */
export function withheldBy({ strict, without }: Strictness): AllowanceId[] {
  const named = without?.split(',') ?? [];
  const unknown = named.find((id) => !Object.hasOwn(allowanceTable, id));
  if (unknown !== undefined) {
    const ids = allowanceIds.join(', ');
    throw new Error(`Cannot simulate: --without has "${unknown}", expected some of ${ids}`);
  }
  return allowanceIds.filter((id) => {
    return named.includes(id) || (strict === true && allowanceTable[id].isKnownFault === true);
  });
}
