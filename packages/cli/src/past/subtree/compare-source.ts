/**
 * Checks that a source has the history of a running ensemble, before its data is written there.
 *
 * A znode that has not been created or changed since some zxid must have the same zxid and time in
 * the state that the source has for that zxid. This needs only the client protocol, so it holds for
 * ZooKeeper too. It tells a clone from its original by a change that only the source has.
 */
import { setTimeout as delay } from 'node:timers/promises';
import {
  ArchiveError,
  decodeTransaction,
  type LogRecord,
  lastRecordThrough,
  type PastZnode,
  readRecords,
  resolvePoint,
  type Source,
  subtreeAt,
} from '@meerkat/archive';
import { NoAuthError, NoNodeError, type Stat, type ZooKeeper } from '@meerkat/client';
import { childPath, parentOf, type Zxid } from '@meerkat/protocol';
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
    if (await hasSession(source, client)) return null;
    const { zxid } = await resolvePoint(source, { kind: 'latest' });
    if (!(await hasReached(client, zxid))) return 'it has transactions that the ensemble lacks';
    const sample = [...(await upperPaths(client)), path, ...(await changedPaths(source, zxid))];
    const paths = new Set(sample.flatMap((each) => (each === '/' ? each : [each, parentOf(each)])));
    // A member writes this znode anew at each start.
    paths.delete('/zookeeper/config');
    const past = await subtreeAt(source, '/', zxid, { paths });
    const results = await Promise.all(
      [...paths].map(async (each) => {
        const stat = await client.exists(each).catch(unlessHidden(null));
        return { path: each, result: stat && compare(stat, past.get(each), zxid) };
      }),
    );
    const other = results.find(({ result }) => result === 'other');
    if (other !== undefined) return `it has another history of ${other.path}`;
    const isSame = results.some(({ result }) => result === 'same');
    return isSame
      ? null
      : 'the ensemble has no znode from the time of its end, as just after the deletion of all data';
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    return `they cannot be compared (${error.message})`;
  }
}

/** The files of a running member have logged the session of this very command. */
async function hasSession(source: Source, { sessionId }: ZooKeeper): Promise<boolean> {
  const id = Buffer.alloc(8);
  id.writeBigInt64BE(sessionId);
  const isOwn = ({ bytes, start }: LogRecord): boolean =>
    id.every((byte, at) => bytes[start + at] === byte);
  const newest = (await source.logs()).slice(-1);
  return (await lastRecordThrough(newest, Number.POSITIVE_INFINITY, isOwn)) !== null;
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

/** Returns null for a znode that shows nothing: one newer than the zxid, or one of every tree. */
function compare(now: Stat, past: PastZnode | undefined, zxid: Zxid): 'same' | 'other' | null {
  if (now.czxid > zxid) return null;
  if (past === undefined) return now.czxid > 0 ? 'other' : null;
  const isSame =
    Number(now.czxid) === past.czxid &&
    now.ctimeMs === past.ctime &&
    (now.mzxid > zxid || (Number(now.mzxid) === past.mzxid && now.mtimeMs === past.mtime)) &&
    (now.pzxid > zxid || Number(now.pzxid) === past.pzxid);
  if (!isSame) return 'other';
  // The root has no time of creation, but shows the deletion of its last child.
  const isRootSame = past.path === '/' && now.pzxid > 0 && now.pzxid <= zxid;
  return now.czxid > 0 || isRootSame ? 'same' : null;
}

/** The znodes near the root are the oldest ones, so a source that lags behind has them too. */
async function upperPaths(client: ZooKeeper): Promise<string[]> {
  const paths = ['/'];
  for (const parent of paths) {
    const room = cliLimits.comparedZnodesMax - paths.length;
    if (room <= 0) break;
    const count = (await client.exists(parent).catch(unlessHidden(null)))?.numChildren ?? 0;
    if (count === 0 || count > cliLimits.comparedChildrenMax) continue;
    const names = await client.getChildren(parent).catch(unlessHidden([]));
    paths.push(...names.slice(0, room).map((name) => childPath(parent, name)));
  }
  return paths;
}

/** The last changes of a clone are those that its original lacks. */
async function changedPaths(source: Source, throughZxid: Zxid): Promise<string[]> {
  const snapshot = (await source.snapshots()).findLast(({ zxid }) => zxid <= throughZxid);
  if (snapshot === undefined) return [];
  const paths = new Set<string>();
  await readRecords(source, { afterZxid: snapshot.zxid, throughZxid }, ({ bytes, start, end }) => {
    for (const { path } of decodeTransaction(bytes, start, end).changes) {
      paths.delete(path);
      paths.add(path);
      if (paths.size > cliLimits.comparedZnodesMax) paths.delete(paths.values().next().value ?? '');
    }
  });
  return [...paths];
}

/** Returns a handler for `catch` that skips a deleted or private znode. */
function unlessHidden<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (error instanceof NoAuthError || error instanceof NoNodeError) return fallback;
    throw error;
  };
}
