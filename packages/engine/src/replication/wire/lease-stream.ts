/**
 * The second stream between a learner and its master. It has only the packets of the lease
 * (`session-lease.ts`), which therefore never wait behind transactions.
 */
import { JuteError, JuteWriter } from '@meerkat/protocol';
import type { PeerNetwork, PeerStreamId } from '../../base/ports.ts';
import { PacketReader, type PacketReceiver } from './packet-reader.ts';
import { PacketType } from './packet-types.ts';
import { beginPacket, dataReader, endPacket, type ReceivedPacket } from './quorum-packet.ts';
import { sessionReportBytes } from './session-packets.ts';

/** The start of a round. */
export interface LeaseRound {
  /** On the leader's clock. */
  readonly roundMs: number;
  /** The shortest session timeout for which the rounds are frequent enough. */
  readonly shortestTimeoutMs: number;
  /** The silence from now on after which a quorum may leave the leader; 0 for `syncLimit`. */
  readonly leaderTimeoutMs: number;
}

/** A learner's answer to a round of its leader. */
export interface LeaseReport {
  /** The start of the round, on the leader's clock. */
  readonly roundMs: number;
  /** The observer for which its master passes the report on; 0 for the sender itself. */
  readonly origin: number;
  /** The time of the report, on the clock of its origin. */
  readonly sentMs: number;
  /** Id and timeout of each session that was active since the last report. */
  readonly sessions: Uint8Array;
}

/** Receives the packets of one direction. */
export interface LeaseListener {
  onRound?(round: LeaseRound): void;
  /** @param report its sessions are valid during the call */
  onReport?(report: LeaseReport): void;
  onCrowd?(): void;
  /** @param startMs the start of the lease, on the clock of `origin` */
  onGrant?(origin: number, startMs: number): void;
}

export class LeaseStream implements PacketReceiver {
  readonly id: PeerStreamId;
  readonly isRaw = false;
  readonly isPaused = false;
  readonly #peers: PeerNetwork;
  readonly #bytesMax: number;
  readonly #listener: LeaseListener;
  readonly #reader: PacketReader;

  constructor(id: PeerStreamId, peers: PeerNetwork, bytesMax: number, listener: LeaseListener) {
    this.id = id;
    this.#peers = peers;
    this.#bytesMax = bytesMax;
    this.#listener = listener;
    const limits = { dataBytesMax: bytesMax + reportHeadBytes, authIdsMax: 0, authBytesMax: 0 };
    this.#reader = new PacketReader(limits, this);
  }

  /** Whether as many bytes wait to be sent as a report may have. */
  get isFull(): boolean {
    return this.#peers.unsentBytes(this.id) > this.#bytesMax;
  }

  sendHello(key: number): void {
    this.#send(PacketType.leaseHello, key, () => {});
  }

  sendRound({ roundMs, shortestTimeoutMs, leaderTimeoutMs }: LeaseRound): void {
    this.#send(PacketType.leaseRound, roundMs, (writer) => {
      writer.writeInt(shortestTimeoutMs);
      // An unused field. Learners of 0.8.0 skip one byte here, so it has to stay.
      writer.writeBoolean(false);
      writer.writeInt(leaderTimeoutMs);
    });
  }

  sendReport({ roundMs, origin, sentMs, sessions }: LeaseReport): void {
    this.#send(PacketType.leaseReport, roundMs, (writer) => {
      writer.writeLongFromDouble(origin);
      writer.writeLongFromDouble(sentMs);
      writer.writeBytes(sessions, 0, sessions.length);
    });
  }

  sendCrowd(): void {
    this.#send(PacketType.leaseCrowd, 0, () => {});
  }

  sendGrant(origin: number, startMs: number): void {
    this.#send(PacketType.leaseGrant, startMs, (writer) => writer.writeLongFromDouble(origin));
  }

  /** Handles received bytes. Returns why they are malformed; null when they are not. */
  receive(bytes: Uint8Array, start: number, end: number): string | null {
    try {
      this.#reader.push(bytes, start, end);
      return null;
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      return error.message;
    }
  }

  onRaw(): number {
    return 0;
  }

  /** Ignores other types, so that a later release can add some. */
  onPacket(packet: ReceivedPacket): void {
    const { type, zxid } = packet;
    const data = dataReader(packet);
    if (type === PacketType.leaseRound) {
      const shortestTimeoutMs = data.readInt();
      data.readBoolean(); // The unused field.
      const leaderTimeoutMs = data.readInt();
      this.#listener.onRound?.({ roundMs: zxid, shortestTimeoutMs, leaderTimeoutMs });
    }
    if (type === PacketType.leaseGrant) this.#listener.onGrant?.(data.readLongAsDouble(), zxid);
    if (type === PacketType.leaseCrowd) this.#listener.onCrowd?.();
    if (type !== PacketType.leaseReport) return;
    const [origin, sentMs] = [data.readLongAsDouble(), data.readLongAsDouble()];
    if (data.remaining % sessionReportBytes !== 0) throw new JuteError('A session is incomplete');
    const sessions = data.bytes.subarray(data.position, data.end);
    this.#listener.onReport?.({ roundMs: zxid, origin, sentMs, sessions });
  }

  #send(type: PacketType, zxid: number, write: (writer: JuteWriter) => void): void {
    const writer = new JuteWriter(64);
    const packet = beginPacket(writer, type, zxid);
    write(writer);
    endPacket(writer, packet, null);
    this.#peers.send(this.id, writer.bytes, 0, writer.length);
  }
}

const reportHeadBytes = 16;
