/**
 * Recognizes an ensemble that has started with an empty tree and has passed the zxid of its backup,
 * if the member or the line has no history id.
 *
 * The names of its files prove nothing: a wiped member of a healthy ensemble also has `snapshot.0`,
 * a later snapshot, and no old log. The create counter of the root does. If the member's counter
 * began after the end of the chain, and the stored one before it, these are two histories.
 */
import { LogFileReader, listLogs, listSnapshots } from '@meerkat/engine';
import type { Zxid } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import { memoryFile } from '../base/memory-file.ts';
import { readRootCreations } from '../base/root-creations.ts';
import { type CreateChange, decodeTransaction } from '../base/transaction.ts';
import type { Chain } from '../store/chain.ts';
import { concatenate } from '../store/chunks.ts';
import type { FullBackup } from '../store/documents.ts';
import type { Line } from '../store/line.ts';
import { segmentReader } from '../store/segment.ts';
import type { ArchivedMember } from './member.ts';

/**
 * Whether the member's history had no znode at the end of a chain, although the chain has one.
 *
 * @param isCurrent whether the member's files at a zxid are not from a replaced history
 */
export async function hasStartedEmpty(
  member: ArchivedMember,
  line: Line,
  chain: Chain,
  endZxid: Zxid,
  isCurrent: (zxid: Zxid) => boolean,
): Promise<boolean> {
  const wasEmpty = [proofInSnapshot, proofInLog].some((find) => {
    const zxid = find(member, endZxid);
    return zxid !== null && isCurrent(zxid);
  });
  return wasEmpty && (await hasStoredZnode(line, chain, endZxid));
}

/** Returns the newest snapshot, if all children that its root ever had are from after a zxid. */
function proofInSnapshot({ disk, folders }: ArchivedMember, endZxid: Zxid): Zxid | null {
  for (const file of listSnapshots(disk, folders.snapshots).reverse()) {
    if (file.zxid < endZxid) break;
    const creations = readRootCreations(disk, file);
    if (creations === null) continue;
    const laterCount = creations.zxids.filter((zxid) => zxid > endZxid).length;
    return creations.count === laterCount ? file.zxid : null;
  }
  return null;
}

/** Returns the transaction after a zxid that has created the first child of the root. */
function proofInLog({ disk, folders }: ArchivedMember, endZxid: Zxid): Zxid | null {
  for (const { path } of listLogs(disk, folders.logs).filter(({ zxid }) => zxid > endZxid)) {
    const reader = new LogFileReader(disk, path);
    try {
      const creation = nextCreation(reader);
      if (creation === undefined) continue;
      const isFirst = creation.path.lastIndexOf('/') === 0 && creation.parentCreateCounter === 1;
      return isFirst ? reader.zxid : null;
    } finally {
      reader.close();
    }
  }
  return null;
}

async function hasStoredZnode(line: Line, chain: Chain, endZxid: Zxid): Promise<boolean> {
  const backups = (await line.fullBackups()).filter(
    ({ zxid }) => zxid >= chain.baseZxid && zxid <= endZxid,
  );
  const backup = backups.findLast(({ coveredZxid }) => coveredZxid <= endZxid) ?? backups[0];
  if (backup === undefined) return false;
  if (await showsCreation(line, backup, endZxid)) return true;
  for await (const { bytes } of chain.segments(backup.zxid, endZxid)) {
    const reader = segmentReader(bytes);
    if (nextCreation(reader) !== undefined) return reader.zxid <= endZxid;
  }
  return false;
}

/** A fuzzy backup also has creations from after `endZxid`, which do not count. */
async function showsCreation(line: Line, backup: FullBackup, endZxid: Zxid): Promise<boolean> {
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of line.readSnapshot(backup)) {
    sizeBytes += chunk.length;
    if (sizeBytes > archiveLimits.emptySnapshotBytesMax) return true;
    chunks.push(Uint8Array.from(chunk));
  }
  const file = { name: 'snapshot', path: 'snapshot', zxid: backup.zxid };
  const creations = readRootCreations(memoryFile(concatenate(chunks)), file);
  if (creations === null || creations.count === 0) return false;
  return creations.lastChangeZxid <= endZxid || creations.zxids.some((zxid) => zxid <= endZxid);
}

/** Moves to the next creation outside `/zookeeper`, which implies a created child of the root. */
function nextCreation(reader: LogFileReader): CreateChange | undefined {
  while (reader.next()) {
    for (const change of decodeTransaction(reader.bytes, reader.start, reader.end).changes) {
      if (change.type === 'create' && !change.path.startsWith('/zookeeper/')) return change;
    }
  }
  return undefined;
}
