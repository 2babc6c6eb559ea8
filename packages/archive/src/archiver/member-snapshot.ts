import {
  compressionOf,
  type DataFile,
  type LoadedSnapshot,
  listSnapshots,
  type SnapshotTarget,
} from '@meerkat/engine';
import { counterOf, formatLong, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { backupLimits } from '../base/limits.ts';
import { readAclList } from '../base/transaction.ts';
import { contradictsLog } from '../source/digests.ts';
import { isOfNewEnsemble, readSnapshotFile } from '../source/load-snapshot.ts';
import type { FullBackup } from '../store/documents.ts';
import type { Line } from '../store/line.ts';
import { type ArchivedMember, type MemberProgress, memberSource } from './member.ts';
import { MemberLog } from './member-log.ts';

/**
 * Stores the member's newest snapshot that is valid, agrees with the digest in its log, and has
 * only committed transactions.
 *
 * @returns null if there is none from `zxidMin` on
 */
export async function storeSnapshot(
  member: ArchivedMember,
  line: Line,
  zxidMin: number,
  createdMs: number,
): Promise<FullBackup | null> {
  for (const file of listSnapshots(member.disk, member.folders.snapshots).reverse()) {
    if (file.zxid < zxidMin) break;
    // Java writes a snapshot under its final name, so this one may be incomplete.
    const loaded = await readSnapshotFile(member.disk, file, discardingTarget);
    if ('reason' in loaded) continue;
    const coveredZxid = committedEnd(member, loaded, await member.ask());
    if (coveredZxid === null || (await contradictsLog(memberSource(member), loaded))) continue;
    const { zxid, digest: own } = loaded;
    const digest = own?.zxid === coveredZxid ? formatLong(own.digestHi, own.digestLo) : null;
    const facts = { zxid, coveredZxid, digest, drilled: false, createdMs };
    return line.addFullBackup(facts, contentOf(member, file, loaded.bytes), loaded.bytes);
  }
  return null;
}

/** Returns the last transaction that a snapshot may contain; null unless it is committed. */
function committedEnd(
  member: ArchivedMember,
  loaded: LoadedSnapshot,
  progress: MemberProgress,
): Zxid | null {
  if (loaded.coveredZxid > progress.zxid) return null;
  // The first snapshot of a server is written before its first transaction.
  const isEndKnown =
    loaded.zxid === 0 ||
    isOfNewEnsemble(loaded) ||
    loaded.digest !== null ||
    loaded.coveredZxid > loaded.zxid;
  const boundZxid = isEndKnown ? loaded.coveredZxid : progress.zxid;
  let lastZxid = loaded.zxid;
  const end = new MemberLog(member).walk({ zxid: lastZxid, record: null }, progress, ({ zxid }) => {
    if (zxid <= boundZxid) lastZxid = zxid;
    return true;
  });
  if (end === 'gap') return null;
  if (lastZxid === boundZxid || counterOf(boundZxid) === 0) return lastZxid;
  return isEndKnown ? null : boundZxid;
}

function* contentOf(
  { disk }: ArchivedMember,
  file: DataFile,
  sizeBytes: number,
): Generator<Uint8Array> {
  const readable = disk.openForReading(file.path, compressionOf(file.name));
  try {
    let leftBytes = sizeBytes;
    for (;;) {
      const chunk = new Uint8Array(backupLimits.chunkBytes);
      const count = readable.read(chunk, 0, chunk.length);
      if (count === 0) break;
      leftBytes -= count;
      yield chunk.subarray(0, count);
    }
    if (leftBytes !== 0) throw new ArchiveError(`${file.path} has changed while it was copied`);
  } finally {
    readable.close();
  }
}

const discardingTarget: SnapshotTarget = {
  reset() {},
  loadSession() {},
  beginAcls() {},
  loadAcl(reader) {
    reader.readLongAsDouble();
    readAclList(reader);
  },
  loadNode() {},
  finishLoad() {},
};
