/**
 * The digest of a member's tree at one point of its history (`TxnDigest`). Two members with
 * different digests at the same zxid have different histories.
 */
import { type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';
import { int32At, transactionBytesMin, typeIn } from '../../transactions/transaction-bytes.ts';
import { digestVersion } from '../../tree/znodes/digest.ts';

export interface TreeDigest {
  readonly hi: number;
  readonly lo: number;
}

/**
 * The digest in the records of a history: `off` when they were written without digests; `unknown`
 * when it is in an earlier record that is not available.
 */
export type RecordedDigest = TreeDigest | 'off' | 'unknown';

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

/** Returns the digest of the tree after a transaction. */
export function digestIn(bytes: Uint8Array, start: number, end: number): RecordedDigest {
  // A failed transaction has no digest, because it changes nothing: see the one before.
  if (typeIn(bytes, start) === OpCode.error) return 'unknown';
  const at = end - digestBytes;
  if (at < start + transactionBytesMin || int32At(bytes, at) !== digestVersion) return 'off';
  return { hi: int32At(bytes, at + 4), lo: int32At(bytes, at + 8) };
}

/** Whether two trees differ. False when one digest is unknown. */
export function areDifferent(a: TreeDigest | null, b: TreeDigest | null): boolean {
  return a !== null && b !== null && (a.hi !== b.hi || a.lo !== b.lo);
}

/** Version and digest. */
const digestBytes = 12;
