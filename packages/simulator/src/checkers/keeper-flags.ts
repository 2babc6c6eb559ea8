import { toHex } from '@meerkat/protocol';
import { demand, type Reply } from '@meerkat/world';

/**
 * Checks the answer to a read of Keeper's flags.
 *
 * @throws Violation
 */
export function checkKeeperFlags(
  { err, body }: Reply,
  hasVoterWithoutKeeper: boolean,
  what: () => string,
): void {
  const flags = err === 0 ? toHex(body.readBuffer() ?? new Uint8Array(0)) : `error ${err}`;
  const isAllowed = flags === readFlags || (flags === allFlags && !hasVoterWithoutKeeper);
  demand(isAllowed, "Keeper's writes are announced only if every voter has them", () => {
    return `${what()}: ${flags}`;
  });
}

const readFlags = 'c432';
const allFlags = 'fe72';
