/** Finds the digests that servers have recorded in a source. */
import { createCounterMax, type LoadedSnapshot } from '@meerkat/engine';
import { formatZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { decodeDigest, decodeTransaction } from '../base/transaction.ts';
import { joinDigest, znodeDigest } from '../base/znode-digest.ts';
import { loadSnapshot, loadSnapshotFor } from './load-snapshot.ts';
import { isSuccess, lastRecordThrough, readRecords } from './read-records.ts';
import { SnapshotDecoder } from './snapshot-decoder.ts';
import { nullIfIncomplete, type Source, type SourceSnapshot } from './source.ts';

/** Returns the digest of the tree at the zxid of a snapshot; null if it has later changes. */
export async function snapshotDigest(file: SourceSnapshot): Promise<bigint | null> {
  const { digest } = await loadSnapshot(file, new SnapshotDecoder({ onZnode() {} }, '/', 0));
  if (digest?.zxid === file.zxid) return joinDigest(digest.digestHi, digest.digestLo);
  let sum = 0n;
  let highestZxid = 0;
  const decoder = new SnapshotDecoder({
    onZnode(znode) {
      sum += znodeDigest(znode);
      highestZxid = Math.max(highestZxid, znode.mzxid, znode.pzxid);
    },
  });
  const { coveredZxid } = await loadSnapshot(file, decoder);
  return Math.max(highestZxid, coveredZxid) > file.zxid ? null : BigInt.asUintN(64, sum);
}

/**
 * Whether the author of a snapshot had another tree than the leader. A Java server that has started
 * from a log with a gap writes such snapshots.
 */
export async function contradictsLog(source: Source, { digest }: LoadedSnapshot): Promise<boolean> {
  if (digest === null) return false;
  // A failed request has no digest, and leaves that of the transaction before it.
  const failed = new Set<number>();
  const record = await lastRecordThrough(await source.logs(), digest.zxid, (each) => {
    if (!isSuccess(each)) failed.add(each.zxid);
    return isSuccess(each);
  });
  let zxid: number = digest.zxid;
  while (failed.has(zxid)) zxid--;
  const logged = record?.zxid === zxid ? decodeDigest(record.bytes) : null;
  if (logged === null || logged === joinDigest(digest.digestHi, digest.digestLo)) return false;
  return (await hasFullCounter(source, digest.zxid).catch(nullIfIncomplete)) !== true;
}

/**
 * Whether a create counter was full between the last snapshot and a zxid. A digest that differs
 * proves nothing then, because ZooKeeper and 0.5.0 predict wrong ones.
 *
 * @throws ArchiveError when a file is missing or damaged
 */
export async function hasFullCounter(source: Source, throughZxid: Zxid): Promise<boolean> {
  let isFull = false;
  const decoder = new SnapshotDecoder({
    onZnode({ createCounter }) {
      isFull ||= createCounter === createCounterMax;
    },
  });
  const { zxid: afterZxid } = await loadSnapshotFor(source, throughZxid, decoder);
  await readRecords(source, { afterZxid, throughZxid }, ({ bytes, start, end }) => {
    isFull ||= decodeTransaction(bytes, start, end).changes.some(
      (change) => change.type === 'create' && change.parentCreateCounter === createCounterMax,
    );
  });
  return isFull;
}

/** @throws ArchiveError when a snapshot contradicts the log */
export async function requireSoundSnapshot(source: Source, loaded: LoadedSnapshot): Promise<void> {
  if (!(await contradictsLog(source, loaded))) return;
  throw new ArchiveError(
    `The snapshot ${formatZxid(loaded.zxid)} of ${source.name} is not the tree of the ensemble: ` +
      'its digest differs from that in the log. Use an earlier zxid, or another source.',
  );
}
