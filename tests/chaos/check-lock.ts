import type { HolderEntry } from './lock-holders.ts';

/**
 * Checks that no two clients have believed at once that they hold the lock. No fault excuses that:
 * a client that cannot hear its member has its own timeout.
 *
 * @returns a summary
 * @throws Error for two holders, and if the lock has never changed hands
 */
export function checkLock(entries: readonly HolderEntry[]): string {
  const sorted = [...entries].sort((a, b) => a.at - b.at);
  let last: HolderEntry | undefined;
  let changes = 0;
  let losses = 0;
  for (const [index, entry] of sorted.entries()) {
    if (entry.holds && last?.holds === true) {
      const end = sorted
        .slice(index)
        .find(({ holder, holds }) => !holds && holder === last?.holder);
      const later = end === undefined ? 'never' : `${Math.round(end.at - entry.at)} ms later`;
      throw new Error(
        `Two clients hold the lock: ${entry.holder} got it at ${entry.at}, while ${last.holder} ` +
          `held it with session ${last.detail}, which ended ${later}`,
      );
    }
    if (entry.holds && last !== undefined && last.holder !== entry.holder) {
      changes += 1;
      if (last.detail !== 'RELEASED') losses += 1;
    }
    last = entry;
  }
  if (changes === 0) throw new Error('The lock never changed hands, so the run proves nothing');
  const lost = `${losses} of them after its holder had lost the connection`;
  return `one holder at a time; it changed hands ${changes} times, ${lost}`;
}
