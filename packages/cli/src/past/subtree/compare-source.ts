/**
 * Checks that a source has the history of a running ensemble, before its data is written there.
 *
 * A source belongs to an ensemble if both have recorded the same identity, and the source has not
 * gone on by itself. The identity is the history id. ZooKeeper has none, so there it is a session,
 * or a transaction with its time. A zxid alone is no identity: every ensemble counts from 1.
 */
import { setTimeout as delay } from 'node:timers/promises';
import {
  ArchiveError,
  decodeTransaction,
  type LogRecord,
  lastRecordThrough,
  readRecords,
  resolvePoint,
  type Source,
  subtreeAt,
} from '@meerkat/archive';
import { NoAuthError, NoNodeError, type Stat, type ZooKeeper } from '@meerkat/client';
import { walkLimits } from '@meerkat/client/walk';
import { childPath, PathMap, parentOf, type Zxid } from '@meerkat/protocol';
import { cliLimits } from '../../base/limits.ts';

/**
 * Returns the reason for which a source may be that of another ensemble; null if it is not.
 *
 * @param path a znode that the command is about
 */
export async function doubtAbout(
  source: Source,
  client: ZooKeeper,
  path: string,
): Promise<string | null> {
  try {
    // The files of a running member have logged this very command, so they need no further check.
    if (await hasSession(source, client, sessionIdBytes)) return null;
    const [sourceId = null, ownId] = [await source.historyId?.(), await client.historyId()];
    const hasIds = sourceId !== null && ownId !== null;
    if (hasIds && sourceId !== ownId)
      return `its history id is ${sourceId}, and that of the ensemble ${ownId}`;
    // A copy of a data directory has the id and the past of its original.
    const { zxid } = await resolvePoint(source, { kind: 'latest' });
    if (!(await hasReached(client, zxid))) return 'it has transactions that the ensemble lacks';
    let trace = await firstTrace(client, await lastWrites(source, zxid), compareWrite);
    if (trace === null && (hasIds || (await hasSession(source, client, serverRunBytes))))
      return null;
    trace ??= await compareOldZnode(source, client, path, zxid);
    if (trace === null)
      return 'one of them has no history id, and the ensemble has no znode from the time of the source';
    return trace.isSame ? null : `it has another history of ${trace.path}`;
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    return `they cannot be compared (${error.message})`;
  }
}

const sessionIdBytes = 8;
/** A session id begins with the id of its server and the time of that server's start. */
const serverRunBytes = 6;

/** Whether the newest log has a session whose id begins like that of the client. */
async function hasSession(source: Source, client: ZooKeeper, byteCount: number): Promise<boolean> {
  const id = Buffer.alloc(sessionIdBytes);
  id.writeBigInt64BE(client.sessionId);
  const beginning = id.subarray(0, byteCount);
  const matches = ({ bytes, start }: LogRecord): boolean =>
    beginning.every((byte, at) => bytes[start + at] === byte);
  const newest = (await source.logs()).slice(-1);
  return (await lastRecordThrough(newest, Number.POSITIVE_INFINITY, matches)) !== null;
}

/** The log of a member has a transaction a moment before that is committed. */
async function hasReached(client: ZooKeeper, zxid: Zxid): Promise<boolean> {
  for (let pauseMs = 50; ; pauseMs *= 2) {
    await client.sync('/');
    if (client.lastZxid >= zxid) return true;
    if (pauseMs > cliLimits.undoSourcePauseMsMax) return false;
    await delay(pauseMs);
  }
}

/** The last transaction of a source that has changed the Stat of a znode. */
interface LastWrite {
  readonly path: string;
  readonly zxid: Zxid;
  /** Null for a change of the children, whose time no Stat has. */
  readonly timeMs: number | null;
}

/** Returns the writes since the newest snapshot to the znodes that remain, newest first. */
async function lastWrites(source: Source, throughZxid: Zxid): Promise<LastWrite[]> {
  const snapshot = (await source.snapshots()).findLast(({ zxid }) => zxid <= throughZxid);
  const [ofData, ofChildren] = [new PathMap<LastWrite>(), new PathMap<LastWrite>()];
  const range = { afterZxid: snapshot?.zxid ?? throughZxid, throughZxid };
  await readRecords(source, range, ({ bytes, start, end }) => {
    const { changes, zxid, timeMs } = decodeTransaction(bytes, start, end);
    for (const { type, path } of changes) {
      // A member writes this znode anew at each start.
      if (type === 'setAcl' || path === '/zookeeper/config') continue;
      if (type === 'delete') for (const writes of [ofData, ofChildren]) writes.delete(path);
      else ofData.set(path, { path, zxid, timeMs });
      const parent = parentOf(path);
      if (type !== 'set') ofChildren.set(parent, { path: parent, zxid, timeMs: null });
    }
  });
  return [...ofData.values(), ...ofChildren.values()].sort((one, other) => other.zxid - one.zxid);
}

/**
 * Two histories that share a transaction share all earlier ones, so the last write that can be
 * compared decides. Returns null if the ensemble has overwritten this one.
 */
function compareWrite({ path, zxid, timeMs }: LastWrite, now: Stat): Trace | null {
  const ownZxid = timeMs === null ? now.pzxid : now.mzxid;
  if (ownZxid < zxid) return { path, isSame: false };
  return ownZxid > zxid || timeMs === null ? null : { path, isSame: now.mtimeMs === timeMs };
}

/** Compares the creation of a znode that is older than the end of the source; null if none is. */
async function compareOldZnode(
  source: Source,
  client: ZooKeeper,
  path: string,
  endZxid: Zxid,
): Promise<Trace | null> {
  // A znode is no older than its parent. A confined user may see only those on the way to `path`.
  const names = await client.getChildren('/').catch(unlessHidden([]));
  const paths = names.map((name) => childPath('/', name));
  for (let each = path; each !== '/'; each = parentOf(each)) paths.push(each);
  const old = await firstTrace(
    client,
    paths.map((each) => ({ path: each })),
    (znode, stat) => (stat.czxid > 0 && stat.czxid <= endZxid ? { ...znode, stat } : null),
  );
  if (old === null) return null;
  const state = await subtreeAt(source, '/', endZxid, { paths: new Set([old.path]) });
  const past = state.get(old.path);
  const isSame = past?.czxid === Number(old.stat.czxid) && past.ctime === old.stat.ctimeMs;
  return { path: old.path, isSame };
}

/** A znode of the ensemble that shows whether both have the same transaction. */
interface Trace {
  readonly path: string;
  readonly isSame: boolean;
}

/** Reads znodes in their order, and returns the first result of `compare` that is not null. */
async function firstTrace<Item extends { readonly path: string }, Result>(
  client: ZooKeeper,
  items: readonly Item[],
  compare: (item: Item, now: Stat) => Result | null,
): Promise<Result | null> {
  for (let from = 0; from < items.length; from += walkLimits.batchZnodesMax) {
    const results = await Promise.all(
      items.slice(from, from + walkLimits.batchZnodesMax).map(async (item) => {
        const stat = await client.exists(item.path).catch(unlessHidden(null));
        return stat && compare(item, stat);
      }),
    );
    for (const result of results) if (result !== null) return result;
  }
  return null;
}

/** Returns a handler for `catch` that skips a deleted or private znode. */
function unlessHidden<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof NoAuthError || error instanceof NoNodeError) return fallback;
    throw error;
  };
}
