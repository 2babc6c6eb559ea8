import type { Zxid } from '@meerkat/protocol';
import type { LiveTree } from './live-tree.ts';

/**
 * Returns a tree that counts the zxids which its writes are sure to have taken, and a function with
 * their number since a zxid that its `sync` has returned.
 */
export function withOwnTransactions(session: LiveTree): {
  tree: LiveTree;
  countAfter: (zxid: Zxid) => number;
} {
  let count = 0;
  const countsAtSync = new Map<Zxid, number>();
  const tree: LiveTree = {
    ...session,
    async sync() {
      const zxid = await session.sync();
      countsAtSync.set(zxid, count);
      return zxid;
    },
    async write(...request) {
      const outcome = await session.write(...request);
      // A multi that fails at one of its operations is a transaction too.
      if ('zxid' in outcome || (outcome.index !== null && request[0].length > 1)) count++;
      return outcome;
    },
  };
  return { tree, countAfter: (zxid) => count - (countsAtSync.get(zxid) ?? count) };
}
