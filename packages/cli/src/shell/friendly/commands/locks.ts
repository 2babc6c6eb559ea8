import type { Contender } from '@meerkat/api';
import {
  describeLock,
  findLocks,
  kazooQueueSuffix,
  type LockEvidence,
  type LockNode,
  lockLabel,
  parseLockName,
} from '@meerkat/api/locks';
import { hex, noOptions } from '@meerkat/shell';
import { lockLines } from '../../../status/lock-lines.ts';
import { asUnread } from '../base/client-tree.ts';
import type { FriendlyCommand, FriendlyContext } from '../base/friendly-command.ts';
import { walkSubtree } from '../base/walk-subtree.ts';

/**
 * Finds locks in the tree, so it works with every server and has the rights of the session. An
 * admin server adds the addresses of clients, and exact times.
 */
export const locksCommand: FriendlyCommand = {
  name: 'locks',
  summary: 'show the holders of locks, and the clients that wait',
  syntax: '[path]',
  options: noOptions,
  argsMin: 0,
  operands: ['path'],
  async run({ args: [, path] }, context) {
    const found = await locksIn(path ?? '/', context);
    const admin = await context.cluster.adminServerOf(context.client);
    const evidence = evidenceOf(typeof admin === 'string' ? [] : await admin.contenders());
    const list = {
      nowMs: evidence.nowMs,
      locks: found.map((lock) => describeLock(lock, evidence)),
      total: found.length,
      withWaiters: found.filter(({ waiters }) => waiters.length > 0).length,
      next: null,
      unlistedMembers: [],
    };
    context.show(lockLines(list, context.display, path));
  },
};

async function locksIn(root: string, context: FriendlyContext) {
  const { client } = context;
  const nodes: LockNode[] = [];
  const queues = new Set<string>();
  const collect = async (subtree: string): Promise<void> => {
    for await (const { path, name, stat } of walkSubtree(context, subtree)) {
      if (path.endsWith(kazooQueueSuffix)) queues.add(path);
      if (!stat?.ephemeralOwner || parseLockName(name) === null) continue;
      const reply = await client.getData(path).catch(asUnread);
      if (typeof reply === 'string') continue;
      const { ephemeralOwner, czxid, ctimeMs } = stat;
      const label = lockLabel(reply.data);
      nodes.push({ path, session: hex(ephemeralOwner), czxid: Number(czxid), ctimeMs, label });
    }
  };
  await collect(root);
  // The queue of a kazoo semaphore is its sibling.
  const queue = root + kazooQueueSuffix;
  if (root !== '/' && (await client.exists(queue)) !== null) await collect(queue);
  return findLocks(nodes, (path) => queues.has(path));
}

/** Matches znodes by their zxids, because a chroot changes their paths. */
function evidenceOf(contenders: readonly Contender[]): LockEvidence {
  const bySession = new Map(contenders.map((contender) => [contender.session, contender]));
  const exact = contenders.filter(({ isSinceExact }) => isSinceExact);
  const times = new Map(exact.map(({ token, sinceMs }) => [Number(token), sinceMs]));
  return {
    nowMs: Date.now(),
    sessionOf: (id) => bySession.get(id),
    heldSinceMs: ({ czxid }) => times.get(czxid),
  };
}
