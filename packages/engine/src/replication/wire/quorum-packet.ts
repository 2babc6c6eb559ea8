/**
 * The packets between leaders and learners (`QuorumPacket` of zookeeper.jute, `Leader.java`): int
 * type, long zxid, buffer data, vector of ids, without a length in front. `packet-types.ts` lists
 * them.
 */
import { type Id, JuteReader, type JuteWriter, type Zxid } from '@meerkat/protocol';
import type { PacketType } from './packet-types.ts';

/** A complete packet, whose bytes are valid during the call only. */
export interface ReceivedPacket {
  /** A `PacketType`, or any other number that a peer has sent. */
  type: number;
  zxid: Zxid;
  /** The data is `bytes[dataStart, dataEnd)`; `dataStart` is -1 when it is null. */
  bytes: Uint8Array;
  dataStart: number;
  dataEnd: number;
  /** Start of the vector of ids, including its count. */
  authStart: number;
  end: number;
  /** Whether a REQUEST was too long, so that its record and ids are missing. */
  isCut: boolean;
}

/** A learner's end of the connection to its leader or observer master. */
export interface LeaderLink {
  /** The packets to send at the end of the turn. */
  readonly outbox: JuteWriter;
  /** Whether the other end has sent a CLAIM, and so understands more than ZooKeeper's packets. */
  runsMeerkat: boolean;
}

/**
 * Reads the ids of packets. Caches those of the last packet, because most clients have only their
 * address as identity.
 */
export class PacketIds {
  #bytes: Uint8Array = none;
  #ids: readonly Id[] = [];

  /**
   * Returns the ids of a packet. Do not change them.
   * @throws JuteError
   */
  read(packet: ReceivedPacket): readonly Id[] {
    const { bytes, authStart, end } = packet;
    if (!isSame(this.#bytes, bytes, authStart, end)) {
      this.#ids = readPacketIds(packet);
      this.#bytes = bytes.slice(authStart, end);
    }
    return this.#ids;
  }
}

function isSame(known: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  if (known.length !== end - start) return false;
  for (let i = 0; i < known.length; i++) if (known[i] !== bytes[start + i]) return false;
  return true;
}

/**
 * Returns the ids of a packet in a new array.
 * @throws JuteError
 */
export function readPacketIds(packet: ReceivedPacket): Id[] {
  const reader = new JuteReader(packet.bytes, packet.authStart, packet.end);
  const ids: Id[] = [];
  const count = reader.readVectorCount(8);
  for (let i = 0; i < count; i++) {
    ids.push({
      scheme: reader.readNullableString() ?? '',
      id: reader.readNullableString() ?? '',
    });
  }
  return ids;
}

/** Size of the data of a packet; 0 when it is null. */
export function dataBytesOf({ dataStart, dataEnd }: ReceivedPacket): number {
  return dataEnd - dataStart;
}

/** Resets `reader` to the data of a packet; to no bytes when the data is null. */
export function dataReader(
  packet: ReceivedPacket,
  reader: JuteReader = new JuteReader(),
): JuteReader {
  return packet.dataStart === -1
    ? reader.reset(none, 0, 0)
    : reader.reset(packet.bytes, packet.dataStart, packet.dataEnd);
}

/** Writes a packet without data and ids. */
export function writeBarePacket(writer: JuteWriter, type: PacketType, zxid: number): void {
  const at = writer.reserve(barePacketBytes);
  framePacket(writer.view, at, type, zxid, -1);
}

/**
 * Writes the head of a packet at `at`, and no ids behind its data.
 *
 * @param dataBytes -1 for null
 */
export function framePacket(
  view: DataView,
  at: number,
  type: PacketType,
  zxid: number,
  dataBytes: number,
): void {
  setTypeAndZxid(view, at, type, zxid);
  view.setInt32(at + 12, dataBytes);
  view.setInt32(at + headBytes + Math.max(0, dataBytes), -1);
}

/**
 * Starts a packet. The caller writes the data.
 * @returns the value for `endPacket`
 */
export function beginPacket(writer: JuteWriter, type: PacketType, zxid: number): number {
  const at = writer.reserve(headBytes);
  setTypeAndZxid(writer.view, at, type, zxid);
  return at;
}

/** Ends a packet: fills in the length of its data and writes its ids. */
export function endPacket(writer: JuteWriter, start: number, ids: readonly Id[] | null): void {
  writer.view.setInt32(start + 12, writer.length - start - headBytes);
  if (ids === null) return writer.writeInt(-1);
  writer.writeInt(ids.length);
  for (const { scheme, id } of ids) {
    writer.writeString(scheme);
    writer.writeString(id);
  }
}

function setTypeAndZxid(view: DataView, at: number, type: PacketType, zxid: number): void {
  view.setInt32(at, type);
  view.setInt32(at + 4, Math.floor(zxid / two32));
  view.setInt32(at + 8, zxid | 0);
}

/** Type (4), zxid (8), length of the data (4). */
export const headBytes = 16;
/** Session, cxid and type, at the start of a REQUEST's data. */
export const requestHeadBytes = 16;
/** Size of a packet without data and ids. */
export const barePacketBytes = 20;
const two32 = 4294967296;
const none = new Uint8Array(0);
