/** Offsets in a transaction: TxnHeader (clientId, cxid, zxid, time, type), then the record. */
import { decodeUtf8, JuteReader, OpCode } from '@meerkat/protocol';
import { skipAclVector } from '../access/acl-wire.ts';
import { digestVersion } from '../tree/znodes/digest.ts';

/** Size of a TxnHeader, the smallest transaction. */
export const transactionBytesMin = 32;

/** Returns the zxid of a transaction, complete or not. */
export function zxidIn(bytes: Uint8Array, start: number): number {
  return int32At(bytes, start + 12) * two32 + (int32At(bytes, start + 16) >>> 0);
}

/** Returns the time at which the leader has created a transaction, ms since 1970. */
export function timeIn(bytes: Uint8Array, start: number): number {
  return int32At(bytes, start + 20) * two32 + (int32At(bytes, start + 24) >>> 0);
}

/** Returns the operation code of a transaction. */
export function typeIn(bytes: Uint8Array, start: number): number {
  return int32At(bytes, start + 28);
}

/**
 * Returns the configuration in a reconfig transaction: the data after the path.
 * @throws JuteError
 */
export function configTextIn(bytes: Uint8Array, start: number, end: number): string {
  const reader = new JuteReader(bytes, start + transactionBytesMin, end);
  reader.skipBuffer();
  const data = reader.readBuffer();
  return data === null ? '' : decodeUtf8(data, 0, data.length);
}

/** Reads a signed 32-bit integer without a DataView, for single fields. */
export function int32At(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16);
  return high | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number);
}

const two32 = 4294967296;

/** A TxnDigest: version (4), digest (8). */
export const digestBytes = 12;

export interface TreeDigest {
  readonly hi: number;
  readonly lo: number;
}

/**
 * The digest in the records of a history: `off` when they were written without digests; `unknown`
 * when it is in an earlier record that is not available.
 */
export type RecordedDigest = TreeDigest | 'off' | 'unknown';

/** Returns the digest of the tree after a transaction. */
export function digestIn(bytes: Uint8Array, start: number, end: number): RecordedDigest {
  // A failed transaction has no digest, because it changes nothing: see the one before.
  if (typeIn(bytes, start) === OpCode.error) return 'unknown';
  const at = end - digestBytes;
  if (at < start + transactionBytesMin || int32At(bytes, at) !== digestVersion) return 'off';
  return { hi: int32At(bytes, at + 4), lo: int32At(bytes, at + 8) };
}

/**
 * Whether a closeSession lists paths. Without `closeSessionTxn.enabled`, only a digest follows the
 * header. Twelve bytes that start with 2 are a digest: a list of two paths is longer.
 */
export function hasPathList(reader: JuteReader): boolean {
  if (reader.remaining !== digestBytes) return reader.remaining > 0;
  const first = reader.readInt();
  reader.position -= 4;
  return first !== digestVersion;
}

/**
 * Whether a transaction has a create whose counter has wrapped; see `DigestTracker`.
 * @throws JuteError
 */
export function wrapsCounter(bytes: Uint8Array, start: number, end: number): boolean {
  return recordWraps(typeIn(bytes, start), new JuteReader(bytes, start + transactionBytesMin, end));
}

function recordWraps(type: number, reader: JuteReader): boolean {
  if (type === OpCode.multi) {
    for (let count = reader.readVectorCount(8); count > 0; count--) {
      const [part, record] = [reader.readInt(), reader.readBuffer()];
      if (record !== null && recordWraps(part, new JuteReader(record))) return true;
    }
  }
  const hasFlag = type === OpCode.create || type === OpCode.create2;
  if (!hasFlag && type !== OpCode.createContainer && type !== OpCode.createTTL) return false;
  reader.skipBuffer();
  reader.skipBuffer();
  skipAclVector(reader);
  if (hasFlag) reader.readBoolean();
  return reader.remaining >= 4 && reader.readInt() < -1;
}
