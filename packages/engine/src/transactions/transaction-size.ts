import { type Id, OpCode } from '@meerkat/protocol';
import { amplificationLimits, type Limits } from '../base/limits.ts';

/**
 * Returns the size limit for transactions. Every server must be able to read them, from the log and
 * from a packet of the leader. Java's servers read buffers of up to `jute.maxbuffer` plus
 * `jute.maxbuffer.extrasize` (`BinaryInputArchive.checkLength`), and disconnect from a leader that
 * sends more.
 *
 * @returns bytes of header, record and digest
 */
export function transactionBytesMax({
  frameBytesMax,
  extraBytesMax,
}: Pick<Limits, 'frameBytesMax' | 'extraBytesMax'>): number {
  return frameBytesMax + extraBytesMax - newLeaderBytes;
}

/**
 * Returns the size limit for the transaction of one request, so that a short request cannot cause a
 * long transaction. A closeSession and a reconfig repeat data that was stored before.
 */
export function causedBytesMax(limits: Limits, type: OpCode, requestBytes: number): number {
  const readableBytes = transactionBytesMax(limits);
  if (type === OpCode.closeSession || type === OpCode.reconfig) return readableBytes;
  const { factor, extraBytes } = amplificationLimits;
  return Math.min(readableBytes, factor * requestBytes + extraBytes);
}

/**
 * Whether a request's transaction may exceed `bytesMax`. A transaction contains little more than
 * its request, except for ACLs: one `auth` entry stands for all identities of the client.
 */
export function mayBeTooLong(requestBytes: number, ids: readonly Id[], bytesMax: number): boolean {
  let idsBytes = 0;
  for (const { scheme, id } of ids) {
    idsBytes += aclEntryBytesMin + utf8BytesMax * (scheme.length + id.length);
  }
  const growth = Math.max(1, idsBytes / authEntryBytes);
  return headBytes + requestBytes * growth > bytesMax;
}

/**
 * The id of the next leader, in front of a reconfiguration in the packet for observers
 * (INFORMANDACTIVATE).
 */
const newLeaderBytes = 8;
/** Upper bound for header, digest, the number of a sequential znode, and other additions. */
const headBytes = 128;
/** Permissions and two lengths. */
const aclEntryBytesMin = 12;
/** The same, and "auth". */
const authEntryBytes = 16;
/** Bytes of a UTF-16 unit in UTF-8. */
const utf8BytesMax = 3;
