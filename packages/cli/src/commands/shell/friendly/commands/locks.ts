import type { Contender } from '@meerkat/api';
import {
  describeLock,
  findLocks,
  kazooQueueSuffix,
  type LockEvidence,
  type LockNode,
  labelOf,
  parseApplicationPath,
  parseLockName,
  proofPathOf,
} from '@meerkat/api/locks';
import { asUnread } from '@meerkat/client/walk';
import { isInSubtree } from '@meerkat/protocol';
import { hex, noOptions } from '@meerkat/shell';
import { lockLines } from '../../../../admin/lock-lines.ts';
import type { FriendlyCommand, FriendlyContext } from '../base/friendly-command.ts';
import { walkEphemerals } from '../base/walk-subtree.ts';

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
  const statOf = (path: string) => client.exists(path).catch(asUnread);
  const collect = async (subtree: string): Promise<void> => {
    for await (const { path, name, stat } of walkEphemerals(context, subtree)) {
      if (!(parseLockName(name) ?? parseApplicationPath(path))) continue;
      const reply = await client.getData(path).catch(asUnread);
      if (typeof reply === 'string') continue;
      const { ephemeralOwner, czxid, ctimeMs } = stat;
      const label = labelOf(path, reply.data);
      nodes.push({ path, session: hex(ephemeralOwner), czxid: Number(czxid), ctimeMs, label });
    }
  };
  await collect(root);
  // The queue of a kazoo semaphore, or of an application's leader, is its sibling.
  const queue = parseApplicationPath(root)?.standbysPath ?? root + kazooQueueSuffix;
  if (root !== '/' && (await statOf(queue)) instanceof Object) await collect(queue);
  const proofs = new Set(nodes.flatMap(({ path }) => proofPathOf(path) ?? []));
  for (const path of proofs) if ((await statOf(path)) === null) proofs.delete(path);
  return findLocks(nodes, (path) => proofs.has(path)).filter(({ path }) => isInSubtree(path, root));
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
