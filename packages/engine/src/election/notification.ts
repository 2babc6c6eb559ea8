import { decodeUtf8, JuteWriter } from '@meerkat/protocol';
import { electionMessageLimits } from '../base/limits.ts';
import { type Candidate, noCandidate, PeerState, type Vote } from './vote.ts';

/**
 * A message of an election (`FastLeaderElection.buildMsg`):
 *
 * ```text
 * int    state          0 looking, 1 following, 2 leading, 3 observing
 * long   leader
 * long   zxid
 * long   electionEpoch  the round. The message of Java before 3.4 ends here, after 28 bytes
 * long   peerEpoch      3.4.0 to 3.4.5 add 4 bytes without meaning, and end after 40
 * int    version        2. With 1, nothing follows
 * int    length
 * bytes  configuration  UTF-8
 * ```
 *
 * Meerkat appends its claim (`history-claim.ts`) as a string, and then its id as a long. ZooKeeper
 * does not read that far. The id keeps a vote from counting twice if two addresses lead to one
 * member.
 */
export interface Notification extends Candidate {
  readonly state: PeerState;
  readonly electionEpoch: number;
  /** 0 when the sender did not send it. */
  readonly version: number;
  /** The sender's configuration; null when it did not send it. */
  readonly configText: string | null;
  /** The sender's claim about its files; absent when it makes none. */
  readonly claimText?: string | undefined;
  /** The sender's id; absent when it does not say. */
  readonly senderId?: number;
}

/** Why bytes are no notification. */
export interface MalformedNotification {
  readonly malformed: string;
}

/** Encodes a notification as a frame with its length, in the format of Java 3.5 and later. */
export function encodeNotification(notification: Notification): Uint8Array {
  const writer = scratch.clear();
  const lengthAt = writer.reserve(4);
  writer.writeInt(notification.state);
  writer.writeLongFromDouble(notification.leader);
  writer.writeLongFromDouble(notification.zxid);
  writer.writeLongFromDouble(notification.electionEpoch);
  writer.writeLongFromDouble(notification.peerEpoch);
  writer.writeInt(notificationVersion);
  writer.writeString(notification.configText ?? '');
  const { claimText, senderId } = notification;
  if (claimText !== undefined || senderId !== undefined) writer.writeString(claimText ?? '');
  if (senderId !== undefined) writer.writeLongFromDouble(senderId);
  writer.view.setInt32(lengthAt, writer.length - 4);
  return writer.toBytes();
}

/**
 * Decodes `bytes[start, end)`, a frame without its length, as sent by any Java server since 3.3.
 * Does not parse the configuration.
 */
export function decodeNotification(
  bytes: Uint8Array,
  start: number,
  end: number,
): Notification | MalformedNotification {
  const length = end - start;
  if (length < lengthMin || (length > lengthMin && length < lengthWithEpoch)) {
    return { malformed: `it has ${length} bytes` };
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset + start, length);
  const state = view.getInt32(0);
  const leader = longAt(view, 4);
  const zxid = longAt(view, 12);
  const electionEpoch = longAt(view, 20);
  const peerEpoch = length === lengthMin ? Math.floor(zxid / two32) : longAt(view, 28);
  if (!isPeerState(state)) return { malformed: `its state is ${state}` };
  if (!(isLong(leader) && isLong(zxid) && isLong(peerEpoch))) {
    return { malformed: 'it contains a number out of range' };
  }
  if (!(electionEpoch >= -1 && electionEpoch <= electionMessageLimits.electionEpochMax)) {
    return { malformed: `its round is ${electionEpoch}` };
  }
  const version = length <= lengthWithEpoch ? 0 : view.getInt32(36);
  const vote: Draft = { state, leader, zxid, electionEpoch, peerEpoch, version, configText: null };
  if (version <= 1) return vote;
  const textBytes = length < configAt ? -1 : view.getInt32(40);
  if (textBytes < 0 || textBytes > length - configAt) {
    return { malformed: `its configuration has ${textBytes} bytes` };
  }
  const textAt = start + configAt;
  vote.configText = decodeUtf8(bytes, textAt, textAt + textBytes);
  const claimAt = configAt + textBytes + 4;
  const claimBytes = claimAt > length ? -1 : view.getInt32(claimAt - 4);
  const idAt = claimAt + claimBytes;
  if (claimBytes < 0 || idAt > length) return vote;
  if (claimBytes > 0) vote.claimText = decodeUtf8(bytes, start + claimAt, start + idAt);
  const senderId = idAt + 8 > length ? -1 : longAt(view, idAt);
  if (Number.isSafeInteger(senderId) && senderId >= 0) vote.senderId = senderId;
  return vote;
}

/** Returns the vote in a notification. */
export function voteOf(notification: Notification): Vote {
  const { leader, zxid, peerEpoch, electionEpoch, state, version } = notification;
  return { leader, zxid, peerEpoch, electionEpoch, state, version };
}

type Draft = { -readonly [Key in keyof Notification]: Notification[Key] };

const scratch = new JuteWriter(1024);
const notificationVersion = 2;
const lengthMin = 28;
const lengthWithEpoch = 40;
const configAt = 44;
const two32 = 4294967296;

function longAt(view: DataView, at: number): number {
  return view.getInt32(at) * two32 + view.getUint32(at + 4);
}

/** Whether a long is exact in a double. All meaningful values are. */
function isLong(value: number): boolean {
  return Number.isSafeInteger(value) || value === noCandidate;
}

function isPeerState(value: number): value is PeerState {
  return value >= PeerState.looking && value <= PeerState.observing;
}
