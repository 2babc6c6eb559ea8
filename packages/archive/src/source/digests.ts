/** Finds the digests that servers have recorded in a source. */
import { type LoadedSnapshot, wrapsCounter } from '@meerkat/engine';
import { asZxid, epochOf, formatZxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import { decodeDigest } from '../base/transaction.ts';
import { joinDigest, znodeDigest } from '../base/znode-digest.ts';
import { loadSnapshot } from './load-snapshot.ts';
import { isSuccess, lastRecordThrough } from './read-records.ts';
import { SnapshotDecoder } from './snapshot-decoder.ts';
import type { Source, SourceSnapshot } from './source.ts';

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
  return !(await hasCounterWrapped(source, zxid));
}

/**
 * Whether the leader of a transaction has wrapped a full create counter, with it or shortly before.
 * ZooKeeper and 0.5.0 then predict wrong digests, so one that differs proves nothing.
 */
export async function hasCounterWrapped(source: Source, zxid: number): Promise<boolean> {
  const logs = (await source.logs()).filter((log) => log.zxid <= zxid);
  const record = await lastRecordThrough(
    logs.slice(-archiveLimits.wrapSearchLogsMax),
    zxid,
    ({ bytes, start, end }) => wrapsCounter(bytes, start, end),
  );
  return record !== null && epochOf(record.zxid) === epochOf(asZxid(zxid));
}

/** @throws ArchiveError when a snapshot contradicts the log */
export async function requireSoundSnapshot(source: Source, loaded: LoadedSnapshot): Promise<void> {
  if (!(await contradictsLog(source, loaded))) return;
  throw new ArchiveError(
    `The snapshot ${formatZxid(loaded.zxid)} of ${source.name} is not the tree of the ensemble: ` +
      'its digest differs from that in the log. Use an earlier zxid, or another source.',
  );
}
