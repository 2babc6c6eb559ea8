import { plainLimits } from '../members/drawn-limits.ts';
import { plainRoles } from '../members/drawn-roles.ts';
import { plainStorage } from '../members/drawn-storage.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';

/** The settings that are chosen on the command line or in a link. A seed draws the rest. */
export function chosenSettings({
  plain,
  voters,
  spares,
  keeper,
  linearizable,
  'early-commits': earlyCommits,
}: Choices): Partial<EnsembleSettings> {
  return {
    ...(plain === true ? plainEnsemble : {}),
    ...(voters === undefined ? {} : { voters: Number(voters), observers: 0 }),
    ...(spares === undefined ? {} : { spares: Number(spares) }),
    ...(linearizable === true ? { linearizableReads: true } : {}),
    ...(earlyCommits === true ? { earlyCommits } : {}),
    ...(keeper === true ? { keeperExtensions: true } : {}),
  };
}

/** The options of `simulate` that choose settings. */
export interface Choices {
  /** Whether the ensemble is small and has the usual settings, so that a run is easy to read. */
  readonly plain?: boolean | undefined;
  readonly voters?: string | undefined;
  readonly spares?: string | undefined;
  readonly linearizable?: boolean | undefined;
  readonly 'early-commits'?: boolean | undefined;
  readonly keeper?: boolean | undefined;
}

const plainEnsemble: Partial<EnsembleSettings> = {
  ...plainRoles,
  ...plainStorage,
  ...plainLimits,
  voters: 3,
  spares: 0,
  javaIds: [],
  electionHoldMs: 0,
  keeperExtensions: false,
  tuning: { ensemble: {}, snapshot: {} },
  rare: {},
  firstId: 1,
  clients: 3,
  tickTimeMs: 500,
  latencyMs: [4, 8],
  systemBytesMax: 100_000,
  diskLatencyMs: 2,
  epochTransactionsMax: 0xffff0000,
  stormMs: 20_000,
  faultGapMs: 3000,
};
