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
  loadSnapshot,
  type PastZnode,
  readRecords,
  resolvePoint,
  SnapshotDecoder,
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
    const traces = [
      (await firstTrace(client, await lastWrites(source, zxid))) ??
        (await firstTrace(client, await lastWritesInSnapshot(source, zxid))),
      ...(await compareOldZnodes(source, client, path, zxid)),
    ].filter((trace) => trace !== null);
    const other = traces.find(({ isSame }) => !isSame);
    if (other !== undefined) return `it has another history of ${other.path}`;
    if (hasIds || traces.length > 0 || (await hasSession(source, client, serverRunBytes)))
      return null;
    return 'one of them has no history id, and the ensemble has no znode from the time of the source';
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
      if (type === 'setAcl' || path === configPath) continue;
      if (type === 'delete') for (const writes of [ofData, ofChildren]) writes.delete(path);
      else ofData.set(path, { path, zxid, timeMs });
      const parent = parentOf(path);
      if (type !== 'set') ofChildren.set(parent, { path: parent, zxid, timeMs: null });
    }
  });
  return [...ofData.values(), ...ofChildren.values()].sort(newestFirst);
}

/** Returns the last writes that the newest snapshot shows, newest first: one batch of reads. */
async function lastWritesInSnapshot(source: Source, throughZxid: Zxid): Promise<LastWrite[]> {
  const snapshot = (await source.snapshots()).findLast(({ zxid }) => zxid <= throughZxid);
  if (snapshot === undefined) return [];
  const { batchZnodesMax } = walkLimits;
  let writes: LastWrite[] = [];
  const keepNewest = (): LastWrite[] => writes.sort(newestFirst).slice(0, batchZnodesMax);
  const onZnode = ({ path, mzxid, mtime, pzxid, czxid }: PastZnode): void => {
    if (path === configPath) return;
    if (mzxid > 0) writes.push({ path, zxid: mzxid, timeMs: mtime });
    if (pzxid > czxid) writes.push({ path, zxid: pzxid, timeMs: null });
    if (writes.length >= 2 * batchZnodesMax) writes = keepNewest();
  };
  await loadSnapshot(snapshot, new SnapshotDecoder({ onZnode }));
  return keepNewest();
}

/** A member writes this znode anew at each start. */
const configPath = '/zookeeper/config';

function newestFirst(one: LastWrite, other: LastWrite): number {
  return other.zxid - one.zxid;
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

/**
 * Compares the znodes on the way to `path` and those below the root, as far as the ensemble has had
 * them at the end of the source. They also show the writes that only the ensemble has made.
 */
async function compareOldZnodes(
  source: Source,
  client: ZooKeeper,
  path: string,
  endZxid: Zxid,
): Promise<Trace[]> {
  const names = await client.getChildren('/').catch(unlessHidden([]));
  const paths = new Set(
    names.slice(0, walkLimits.batchZnodesMax).map((name) => childPath('/', name)),
  );
  for (let each = path; each !== '/'; each = parentOf(each)) paths.add(each);
  const state = await subtreeAt(source, '/', endZxid, { paths });
  const traces = await Promise.all(
    paths.values().map(async (each): Promise<Trace[]> => {
      const now = await client.exists(each).catch(unlessHidden(null));
      if (now === null || now.czxid <= 0 || now.czxid > endZxid) return [];
      const past = state.get(each);
      const isSame =
        past?.czxid === Number(now.czxid) &&
        past.ctime === now.ctimeMs &&
        (now.mzxid > endZxid || (past.mzxid === Number(now.mzxid) && past.mtime === now.mtimeMs)) &&
        (now.pzxid > endZxid || past.pzxid === Number(now.pzxid));
      return [{ path: each, isSame }];
    }),
  );
  return traces.flat();
}

/** A znode of the ensemble that shows whether both have the same transaction. */
interface Trace {
  readonly path: string;
  readonly isSame: boolean;
}

/** Returns the trace of the first write that the ensemble has not overwritten. */
async function firstTrace(client: ZooKeeper, writes: readonly LastWrite[]): Promise<Trace | null> {
  for (let from = 0; from < writes.length; from += walkLimits.batchZnodesMax) {
    const traces = await Promise.all(
      writes.slice(from, from + walkLimits.batchZnodesMax).map(async (write) => {
        const stat = await client.exists(write.path).catch(unlessHidden(null));
        return stat && compareWrite(write, stat);
      }),
    );
    for (const trace of traces) if (trace !== null) return trace;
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
