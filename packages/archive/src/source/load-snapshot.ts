import {
  type DataFile,
  type Disk,
  type LoadedSnapshot,
  type LogSource,
  readSnapshot,
  type SnapshotTarget,
  storedLimits,
} from '@meerkat/engine';
import { asZxid, counterOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import { beginPhase } from '../base/phases.ts';
import { type Change, decodeTransaction } from '../base/transaction.ts';
import type { PastZnode } from '../base/znode.ts';
import { findBoundary } from './find-boundary.ts';
import { readRecords, type ZxidRange } from './read-records.ts';
import { SnapshotDecoder } from './snapshot-decoder.ts';
import {
  IncompleteSourceError,
  nullIfIncomplete,
  type Source,
  type SourceFile,
  type SourceSnapshot,
} from './source.ts';

/** A snapshot that was loaded, and its file. */
export interface BaseSnapshot extends LoadedSnapshot {
  readonly file: SourceSnapshot;
}

/**
 * Loads the newest snapshot without changes from after `zxid`. The transactions after the zxid in
 * its name then lead to the exact state. Like a server, it skips snapshots that cannot be parsed: a
 * Java server may still be writing the newest one.
 *
 * @throws ArchiveError when there is none
 */
export async function loadSnapshotFor(
  source: Source,
  zxid: Zxid,
  target: SnapshotTarget,
): Promise<BaseSnapshot> {
  const files = (await source.snapshots()).filter((file) => file.zxid <= zxid).reverse();
  const reasons: string[] = [];
  for (const file of files) {
    if (file.coveredZxid !== undefined && file.coveredZxid > zxid) continue;
    target.reset();
    const loaded = readSnapshotFile(await file.open(), file, target);
    if ('reason' in loaded) {
      reasons.push(`${file.name} is damaged (${loaded.reason})`);
      continue;
    }
    const isEndKnown =
      file.coveredZxid !== undefined || loaded.digest !== null || loaded.coveredZxid > file.zxid;
    // A server finishes a snapshot before it starts the next one.
    const hasSuccessor = file.zxid !== files[0]?.zxid;
    const hasEnded =
      loaded.coveredZxid <= zxid &&
      (isEndKnown || hasSuccessor || isOfNewEnsemble(loaded) || (await endsBy(file, zxid, source)));
    if (hasEnded && (loaded.coveredZxid < zxid || !(await hasPartOfNext(file, zxid, source)))) {
      return { ...loaded, file };
    }
    reasons.push(`${file.name} may contain later changes`);
  }
  throw new IncompleteSourceError(
    `Cannot rebuild the state at ${formatZxid(zxid)} from ${source.name}: ` +
      `${reasons.join('; ') || 'no snapshot is that old'}. ` +
      'Choose a later zxid or time, or another source.',
  );
}

/**
 * Reads a snapshot into `target`.
 *
 * @throws ArchiveError when it is damaged
 */
export async function loadSnapshot(
  file: SourceFile,
  target: SnapshotTarget,
): Promise<LoadedSnapshot> {
  const loaded = readSnapshotFile(await file.open(), file, target);
  if (!('reason' in loaded)) return loaded;
  throw new IncompleteSourceError(
    `Cannot read ${file.path} at offset ${loaded.offset}: ${loaded.reason}. Use another snapshot.`,
  );
}

/** Reads a snapshot into `target`, as a phase. Returns damage instead of throwing it. */
export function readSnapshotFile(
  content: LogSource,
  file: DataFile,
  target: SnapshotTarget,
): ReturnType<typeof readSnapshot> {
  const openForReading: Disk['openForReading'] = (path, compression) => {
    const total = compression === 'none' ? content.sizeBytes(path) : undefined;
    const advance = beginPhase({
      name: 'Reading a snapshot',
      unit: 'byte',
      total,
      isLoading: true,
    });
    const readable = content.openForReading(path, compression);
    return {
      read(bytes, offset, length) {
        const count = readable.read(bytes, offset, length);
        advance(count);
        return count;
      },
      close: () => readable.close(),
    };
  };
  return readSnapshot({ openForReading }, file, target, storedLimits.itemBytesMax);
}

/**
 * Whether a snapshot is the one that a new ensemble sends to a late member. It has only the four
 * znodes of every tree, and no session that could have changed them meanwhile.
 */
export function isOfNewEnsemble({ zxid, nodeCount, sessionCount }: LoadedSnapshot): boolean {
  return counterOf(zxid) === 0 && nodeCount === 4 && sessionCount === 0;
}

/**
 * Whether a snapshot that does not record its end was complete before the transaction after `zxid`.
 */
async function endsBy(file: SourceSnapshot, zxid: Zxid, source: Source): Promise<boolean> {
  if (file.zxid === 0) return true;
  const { firstOut } = await findBoundary(source, { kind: 'zxid', zxid });
  return firstOut === null || file.timeMs + archiveLimits.clockSkewMsMax < firstOut.timeMs;
}

/**
 * Whether a snapshot that ends at `zxid` has changes of the next transaction. A Java server writes
 * a snapshot while it applies transactions, and records the last complete one as its end.
 */
async function hasPartOfNext(file: SourceSnapshot, zxid: Zxid, source: Source): Promise<boolean> {
  const nextZxid = asZxid(zxid + 1);
  const changes: Change[] = [];
  const next = { afterZxid: zxid, throughZxid: nextZxid };
  // A state is not lost because the transaction after it is missing or damaged.
  await readChanges(source, next, (change) => changes.push(change)).catch(nullIfIncomplete);
  if (changes.length === 0) return false;
  // The znodes that must exist before the transaction, each with its first change.
  const missing = new Map(changes.toReversed().map((change) => [change.path, change]));
  for (const { type, path } of missing.values()) if (type === 'create') missing.delete(path);
  let hasChange = false;
  const onZnode = ({ path, mzxid, pzxid, aversion }: PastZnode) => {
    const change = missing.get(path);
    missing.delete(path);
    hasChange ||= mzxid === nextZxid || pzxid === nextZxid;
    hasChange ||= change?.type === 'setAcl' && change.version === aversion;
  };
  await loadSnapshot(file, new SnapshotDecoder({ onZnode }));
  if (hasChange || missing.size === 0) return hasChange;
  // A deletion leaves no zxid if the snapshot had already passed the parent. So a znode may be
  // missing only if it was created during the snapshot.
  await readChanges(source, { afterZxid: file.zxid, throughZxid: zxid }, ({ type, path }) => {
    if (type === 'create') missing.delete(path);
  });
  return missing.size > 0;
}

function readChanges(
  source: Source,
  range: ZxidRange,
  visit: (change: Change) => void,
): Promise<Zxid> {
  return readRecords(source, range, ({ bytes, start, end }) => {
    for (const change of decodeTransaction(bytes, start, end).changes) visit(change);
  });
}
