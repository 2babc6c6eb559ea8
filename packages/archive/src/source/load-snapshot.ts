import {
  type DataFile,
  type Disk,
  digestVersion,
  type LoadedSnapshot,
  type LogSource,
  readSnapshotInSteps,
  type SnapshotDamage,
  type SnapshotTarget,
  storedLimits,
} from '@meerkat/engine';
import { asZxid, counterOf, formatZxid, parentOf, type Zxid } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import { isPauseDue, pause } from '../base/pauses.ts';
import { beginPhase } from '../base/phases.ts';
import { type Change, decodeTransaction, hasUnlistedChanges } from '../base/transaction.ts';
import type { PastZnode } from '../base/znode.ts';
import { joinDigest, znodeDigest } from '../base/znode-digest.ts';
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
import { Subtree } from './subtree-state.ts';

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
    const loaded = await readSnapshotFile(await file.open(), file, target);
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
    const snapshot = { ...loaded, file };
    if (hasEnded && (loaded.coveredZxid < zxid || !(await hasPartOfNext(snapshot, source)))) {
      return snapshot;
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
  const loaded = await readSnapshotFile(await file.open(), file, target);
  if (!('reason' in loaded)) return loaded;
  throw new IncompleteSourceError(
    `Cannot read ${file.path} at offset ${loaded.offset}: ${loaded.reason}. Use another snapshot.`,
  );
}

/** Reads a snapshot into `target`, as a phase. Returns damage instead of throwing it. */
export async function readSnapshotFile(
  content: LogSource,
  file: DataFile,
  target: SnapshotTarget,
): Promise<LoadedSnapshot | SnapshotDamage> {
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
  const steps = readSnapshotInSteps({ openForReading }, file, target, storedLimits.itemBytesMax);
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    if (isPauseDue()) await pause();
  }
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
 * Whether a snapshot has changes of the transaction after its end. A Java server writes
 * a snapshot while it applies transactions, and records the last complete one as its end.
 */
async function hasPartOfNext(snapshot: BaseSnapshot, source: Source): Promise<boolean> {
  const { file, coveredZxid: zxid } = snapshot;
  const nextZxid = asZxid(zxid + 1);
  const changes: Change[] = [];
  const next = { afterZxid: zxid, throughZxid: nextZxid };
  const read = readChanges(source, next, (change) => changes.push(change));
  // A state is not lost because the transaction after it is missing or damaged.
  if ((await read.catch(nullIfIncomplete)) === null) return hasPartOfUnknown(snapshot, source);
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

/**
 * The same if the logs lack that transaction. A deletion or a new ACL may leave no zxid, but then
 * the state at the end of the snapshot does not have the digest that the snapshot records.
 */
async function hasPartOfUnknown(snapshot: BaseSnapshot, source: Source): Promise<boolean> {
  const { file, coveredZxid: zxid, digest } = snapshot;
  // No transaction is applied while a server writes the snapshot at the start of an epoch.
  if (counterOf(zxid) === 0) return false;
  const range = { afterZxid: file.zxid, throughZxid: zxid };
  const paths = new Set<string>();
  let isComparable = digest?.zxid === zxid && digest.version === digestVersion;
  await readRecords(source, range, ({ bytes, start, end }) => {
    isComparable &&= !hasUnlistedChanges(bytes.subarray(start, end));
    for (const { path } of decodeTransaction(bytes, start, end).changes)
      paths.add(path).add(parentOf(path));
  });
  const changed = new Subtree('/', { paths });
  let sum = 0n;
  let hasLaterZxid = false;
  const onZnode = (znode: PastZnode) => {
    hasLaterZxid ||= znode.mzxid === zxid + 1 || znode.pzxid === zxid + 1;
    if (paths.has(znode.path)) changed.add(znode);
    else if (isComparable) sum += znodeDigest(znode);
  };
  await loadSnapshot(file, new SnapshotDecoder({ onZnode }));
  if (hasLaterZxid) return true;
  const loaded = changed.list();
  await readRecords(source, range, ({ bytes, start, end }) => {
    changed.apply(decodeTransaction(bytes, start, end));
  });
  // This replay overwrites the ACL of a znode that it creates again, but that of a server does not.
  const hasLaterAcl = ({ path, czxid, aversion }: PastZnode) => {
    const replayed = changed.get(path);
    return replayed?.czxid === czxid && aversion - replayed.aversion === 1;
  };
  if (loaded.some(hasLaterAcl)) return true;
  if (digest === null || !isComparable) return false;
  for (const znode of changed.list()) sum += znodeDigest(znode);
  return BigInt.asUintN(64, sum) !== joinDigest(digest.digestHi, digest.digestLo);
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
