/**
 * The packets of SASL between members (`QuorumAuth.java`). They follow the hello on an election
 * port and come first on a quorum port. They have no length of their own:
 *
 * ```
 * long magic, int status, int token length or -1, token
 * ```
 */
import { JuteReader } from '../jute/jute-reader.ts';
import { JuteWriter } from '../jute/jute-writer.ts';
import { writeQuorumAuthPacket } from '../records/generated.ts';

/** The state of an exchange. The member that has dialled always sends `inProgress`. */
export const QuorumAuthStatus = { inProgress: 0, success: 1, error: -1 } as const;
export type QuorumAuthStatus = (typeof QuorumAuthStatus)[keyof typeof QuorumAuthStatus];

/** The part of a packet before its token. */
export interface QuorumAuthHeader {
  readonly status: QuorumAuthStatus;
  /** 0 for a null token. */
  readonly tokenBytes: number;
}

/** Size of a `QuorumAuthHeader`. */
export const quorumAuthHeaderBytes = 16;

/** The first byte of each packet. No vote and no packet of a learner begins with it. */
export const quorumAuthFirstByte = 0x5f;

/** Encodes a packet. */
export function encodeQuorumAuth(status: QuorumAuthStatus, token: Uint8Array | null): Uint8Array {
  const writer = new JuteWriter(quorumAuthHeaderBytes + (token?.length ?? 0));
  writeQuorumAuthPacket(writer, { magicHi, magicLo, status, token });
  return writer.toBytes();
}

/** Decodes the header at the start of `bytes`; null when there is no valid one. */
export function decodeQuorumAuthHeader(bytes: Uint8Array): QuorumAuthHeader | null {
  if (bytes.length < quorumAuthHeaderBytes) return null;
  const reader = new JuteReader(bytes);
  if (reader.readInt() !== magicHi || reader.readInt() !== magicLo) return null;
  const code = reader.readInt();
  const status = Object.values(QuorumAuthStatus).find((known) => known === code);
  const length = reader.readInt();
  return status === undefined || length < -1 ? null : { status, tokenBytes: Math.max(0, length) };
}

/** Java's literal is -0xa0dbcafecafe1234, which overflows to this number. */
const magicHi = 0x5f243501;
const magicLo = 0x3501edcc;
