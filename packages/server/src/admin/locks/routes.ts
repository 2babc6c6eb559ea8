import { apiLimits, isSet, LockList, LocksQuery } from '@meerkat/api';
import {
  describeLock,
  type FoundLock,
  findLocks,
  type LockEvidence,
  type LockNode,
  lockOrderKey,
} from '@meerkat/api/locks';
import { isInSubtree } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { Sequence } from '../base/sequence.ts';
import { Slots } from '../base/slots.ts';
import type { Visitor } from '../base/visitor.ts';
import type { CommittedLog } from '../changes/committed-log.ts';
import type { MainThread } from '../channel/main-thread.ts';
import type { Api } from '../http/api.ts';
import { canonicalId } from '../sessions/canonical-id.ts';
import type { OpenSessions } from '../sessions/open-sessions.ts';
import { pageOf } from '../sessions/page.ts';
import { validPath } from '../znodes/znode-errors.ts';
import { HoldingTimes } from './holding-times.ts';

/** Registers `/locks`. */
export function lockRoutes(
  api: Api,
  main: MainThread,
  open: OpenSessions,
  log: CommittedLog,
): void {
  const times = new HoldingTimes(main, log);
  // One search at a time has all lock nodes in memory.
  const searches = new Sequence();
  const list = async (visitor: Visitor, query: LocksQuery): Promise<LockList> => {
    const { items, ...counts } = await searches.run(() => searchLocks(main, times, visitor, query));
    const [clients] = await Promise.all([
      items.length === 0 ? null : open.list().catch(unlessTooLarge),
      times.search(items.flatMap(({ holders }) => holders.slice(0, apiLimits.contendersMax))),
    ]);
    const evidence: LockEvidence = {
      nowMs: Date.now(),
      sessionOf: (id) => clients?.sessions.get(id),
      heldSinceMs: (holder) => times.get(holder),
    };
    const locks = items.map((lock) => describeLock(lock, evidence));
    return {
      nowMs: evidence.nowMs,
      ...counts,
      locks,
      unlistedMembers: clients?.unlistedMembers ?? [],
      ...((await main.ask('hidesPaths', visitor)) && { hidesPaths: true }),
    };
  };
  const slots = new Slots(adminLimits.lockRequestsMax, 'searches for locks');
  api.get('/locks', { schema }, ({ visitor, query }) => slots.run(() => list(visitor, query)));
}

async function searchLocks(
  main: MainThread,
  times: HoldingTimes,
  visitor: Visitor,
  query: LocksQuery,
) {
  const path = validPath(query.path ?? '/');
  const id = query.session && canonicalId(query.session);
  const isWanted = (lock: FoundLock): boolean =>
    isInSubtree(lock.path, path) &&
    lock.kind === (query.kind ?? lock.kind) &&
    (id === undefined || [...lock.holders, ...lock.waiters].some(({ session }) => session === id));
  // The main thread leaves out the nodes whose `proofPathOf` does not exist.
  const found = findLocks(await readLockNodes(main, visitor, path), () => true).filter(isWanted);
  const { heldMs } = query;
  const locks = heldMs === undefined ? found : await heldBefore(Date.now() - heldMs, found, times);
  const contended = locks.filter(({ waiters }) => waiters.length > 0);
  const page = pageOf(isSet(query.waiting) ? contended : locks, lockOrderKey, {
    limit: 200,
    ...query,
  });
  return { ...page, total: locks.length, withWaiters: contended.length };
}

/** Returns the locks that a client has held since before a time. */
async function heldBefore(
  timeMs: number,
  locks: readonly FoundLock[],
  times: HoldingTimes,
): Promise<FoundLock[]> {
  // No client holds a lock before it has joined the queue.
  await times.search(locks.flatMap(({ holders }) => holders.filter((one) => one.ctimeMs < timeMs)));
  return locks.filter(({ holders }) =>
    holders.some((one) => (times.get(one) ?? one.ctimeMs) < timeMs),
  );
}

async function readLockNodes(
  main: MainThread,
  visitor: Visitor,
  path: string,
): Promise<LockNode[]> {
  const nodes: LockNode[] = [];
  let pathLengths = 0;
  for await (const part of main.parts('lockNodes', visitor, path)) {
    nodes.push(...part);
    for (const node of part) pathLengths += node.path.length;
    if (nodes.length > adminLimits.lockNodesMax || pathLengths > adminLimits.lockPathsLengthMax) {
      const message = `Cannot list the locks in ${path}: they have too many znodes.`;
      throw new ApiError('TOOLARGE', message, 'Ask for a smaller subtree.');
    }
  }
  return nodes;
}

/** Locks are useful even without the addresses of their clients. */
function unlessTooLarge(error: unknown): null {
  if (error instanceof ApiError && error.code === 'TOOLARGE') return null;
  throw error;
}

const schema = {
  summary: 'Lists the locks of recipes and the leaders of applications, with their queues',
  description:
    '`path` selects a subtree, `session` the locks that it holds or waits for. `token` is the czxid of the znode, a fencing token. `sinceMs` is the start of holding or of waiting.',
  querystring: LocksQuery,
  response: { 200: LockList },
};
