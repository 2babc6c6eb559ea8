/**
 * The digest of a member's tree at one point of its history (`TxnDigest`). Two members with
 * different digests at the same zxid have different histories.
 */
import type { JuteReader, JuteWriter } from '@meerkat/protocol';
import { digestBytes, type TreeDigest } from '../../transactions/transaction-bytes.ts';
import { digestVersion } from '../../tree/znodes/digest.ts';

/** Writes a digest after the data of a packet, where ZooKeeper does not read. */
export function writeDigest(writer: JuteWriter, { hi, lo }: TreeDigest): void {
  writer.writeInt(digestVersion);
  writer.writeLong(hi, lo);
}

/** Reads a digest; null when there is none, or one of another version. */
export function readDigest(reader: JuteReader): TreeDigest | null {
  if (reader.remaining < digestBytes || reader.readInt() !== digestVersion) return null;
  return { hi: reader.readInt(), lo: reader.readInt() };
}

/** Whether two trees differ. False when one digest is unknown. */
export function areDifferent(a: TreeDigest | null, b: TreeDigest | null): boolean {
  return a !== null && b !== null && (a.hi !== b.hi || a.lo !== b.lo);
}
