/**
 * The packets with which a learner joins, in their order (`Learner.registerWithLeader`,
 * `LearnerHandler.run`). `packet-types.ts` says what they mean.
 */
import {
  asZxid,
  decodeUtf8,
  type JuteReader,
  type JuteWriter,
  makeZxid,
  utf8,
  type Zxid,
} from '@meerkat/protocol';
import type { LearnerType } from '../../quorum/member.ts';
import type { TreeDigest } from '../../transactions/transaction-bytes.ts';
import {
  isOutdatedLearner,
  type LeaderAddition,
  type LearnerAddition,
  learnerAdditionIn,
  writeLeaderAddition,
  writeLearnerAddition,
} from './additions.ts';
import { readClaimFields } from './history-claim.ts';
import { PacketType } from './packet-types.ts';
import { beginPacket, dataReader, endPacket, type ReceivedPacket } from './quorum-packet.ts';
import { readSchemeList, writeSchemeList } from './scheme-list.ts';
import { readDigest, writeDigest } from './tree-digest.ts';

/** The protocol version since ZooKeeper 3.4. */
export const zabVersion = 0x10000;

/** FOLLOWERINFO or OBSERVERINFO. */
export interface LearnerInfo {
  /** The server id; negative when the learner has none. */
  readonly sid: number;
  readonly type: LearnerType;
  readonly acceptedEpoch: number;
  readonly protocolVersion: number;
  readonly configVersion: number;
  /** Its authentication schemes; null from ZooKeeper. */
  readonly schemes: string | null;
  /** Its claim and its capabilities; null from ZooKeeper. */
  readonly addition: LearnerAddition | null;
}

interface ReceivedLearnerInfo extends LearnerInfo {
  /** See `isOutdatedLearner`. */
  readonly isOutdated: boolean;
}

export function writeLearnerInfo(writer: JuteWriter, info: LearnerInfo, isPadded = false): void {
  const type = info.type === 'observer' ? PacketType.observerInfo : PacketType.followerInfo;
  const packet = beginPacket(writer, type, makeZxid(info.acceptedEpoch, 0));
  writer.writeLongFromDouble(info.sid);
  writer.writeInt(info.protocolVersion);
  writer.writeLongFromDouble(info.configVersion);
  if (info.schemes !== null) writeSchemeList(writer, info.schemes);
  if (info.addition !== null) writeLearnerAddition(writer, info.addition, isPadded);
  endPacket(writer, packet, null);
}

/** Returns null for a learner before ZooKeeper 3.4, which sends no protocol version. */
export function readLearnerInfo(packet: ReceivedPacket): ReceivedLearnerInfo | null {
  const data = dataReader(packet);
  if (data.remaining < 12) return null;
  const info = {
    type: packet.type === PacketType.observerInfo ? 'observer' : 'participant',
    acceptedEpoch: Math.floor(packet.zxid / 2 ** 32),
    sid: data.readLongAsDouble(),
    protocolVersion: data.readInt(),
    configVersion: data.remaining >= 8 ? data.readLongAsDouble() : 0,
    schemes: readSchemeList(data),
  } as const;
  const fields = readClaimFields(data);
  return { ...info, addition: learnerAdditionIn(fields), isOutdated: isOutdatedLearner(fields) };
}

/** A learner reads only the zxid. */
export function writeLeaderInfo(writer: JuteWriter, epoch: number): void {
  const packet = beginPacket(writer, PacketType.leaderInfo, makeZxid(epoch, 0));
  writer.writeInt(zabVersion);
  endPacket(writer, packet, null);
}

export interface AckEpoch {
  readonly lastZxid: Zxid;
  /** -1 when this acceptance must not count, because it is not the first. */
  readonly currentEpoch: number;
  /** The digest of the tree at `lastZxid`; null from ZooKeeper, and without digests. */
  readonly digest: TreeDigest | null;
}

export function writeAckEpoch(writer: JuteWriter, ack: AckEpoch): void {
  const packet = beginPacket(writer, PacketType.ackEpoch, ack.lastZxid);
  writer.writeInt(ack.currentEpoch);
  if (ack.digest !== null) writeDigest(writer, ack.digest);
  endPacket(writer, packet, null);
}

/** Returns null when the epoch is missing. */
export function readAckEpoch(packet: ReceivedPacket): AckEpoch | null {
  const data = dataReader(packet);
  if (data.remaining < 4) return null;
  return { lastZxid: packet.zxid, currentEpoch: data.readInt(), digest: readDigest(data) };
}

/** Writes CLAIM. It is read by `readLeaderAddition`, then `readConfigAfterClaim`. */
export function writeLeaderClaim(
  writer: JuteWriter,
  addition: LeaderAddition,
  configText: string | null,
  isPadded = false,
): void {
  const packet = beginPacket(writer, PacketType.claim, 0);
  writeLeaderAddition(writer, addition, isPadded);
  if (configText !== null) writer.writeString(configText);
  endPacket(writer, packet, null);
}

/** @throws JuteError */
export function readConfigAfterClaim(data: JuteReader): string | null {
  return data.remaining > 0 ? data.readString() : null;
}

export function writeDiff(writer: JuteWriter, zxid: Zxid): void {
  endPacket(writer, beginPacket(writer, PacketType.diff, zxid), null);
}

/** @param digest the leader's tree at `zxid`; null when it is unknown */
export function writeTrunc(writer: JuteWriter, zxid: Zxid, digest: TreeDigest | null): void {
  const packet = beginPacket(writer, PacketType.trunc, zxid);
  if (digest !== null) writeDigest(writer, digest);
  endPacket(writer, packet, null);
}

export function readTruncDigest(packet: ReceivedPacket): TreeDigest | null {
  return readDigest(dataReader(packet));
}

/** @param sharedZxid where the learner's history leaves the leader's; null when that is unknown */
export function writeSnap(writer: JuteWriter, zxid: Zxid, sharedZxid: Zxid | null): void {
  const packet = beginPacket(writer, PacketType.snap, zxid);
  if (sharedZxid !== null) writer.writeLongFromDouble(sharedZxid);
  endPacket(writer, packet, null);
}

/** @throws JuteError */
export function readSharedZxid(packet: ReceivedPacket): Zxid | null {
  const data = dataReader(packet);
  return data.remaining === 8 ? asZxid(Math.max(0, data.readSafeLong())) : null;
}

export function writeNewLeader(writer: JuteWriter, epochZxid: Zxid, configText: string): void {
  const packet = beginPacket(writer, PacketType.newLeader, epochZxid);
  const text = utf8(configText);
  writer.writeBytes(text, 0, text.length);
  endPacket(writer, packet, null);
}

export function readNewLeaderConfig({ bytes, dataStart, dataEnd }: ReceivedPacket): string {
  return dataStart === -1 ? '' : decodeUtf8(bytes, dataStart, dataEnd);
}
