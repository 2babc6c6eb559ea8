/** Cuts the stream of a leader or learner into packets (`QuorumPacket`). */

import { assert, JuteError, type Zxid } from '@meerkat/protocol';
import { defaultThresholds } from '../../base/thresholds.ts';
import { LongRequest } from './long-request.ts';
import { PacketType } from './packet-types.ts';
import { headBytes, type ReceivedPacket, requestHeadBytes } from './quorum-packet.ts';

/** Receives the packets of a stream. */
export interface PacketReceiver {
  /** Handles one packet. */
  onPacket(packet: ReceivedPacket): void;
  /**
   * Handles bytes while `isRaw` is true.
   * @returns the number of bytes that belong to the raw data
   */
  onRaw(bytes: Uint8Array, start: number, end: number): number;
  /** Whether raw data follows instead of packets: a snapshot. */
  readonly isRaw: boolean;
  /** Whether reading is paused. Received bytes are kept until it resumes. */
  readonly isPaused: boolean;
}

/** Limits for the parts of a packet. */
export interface PacketLimits {
  /** Size of `data`, bytes. */
  readonly dataBytesMax: number;
  /** Number of ids in `authinfo`. */
  readonly authIdsMax: number;
  /** Size of all ids together, bytes. */
  readonly authBytesMax: number;
  /** See `Thresholds.packetKeptBytesMax`, which is the default. */
  readonly keptBytesMax?: number;
}

/** Limits of the leader's connection to one learner. */
export interface LearnerHandlerLimits extends PacketLimits {
  /** Size of an incomplete packet of a learner that is not in sync yet, bytes. */
  readonly helloBytesMax: number;
  /** Bytes that may wait to be sent before a stream continues. */
  readonly streamAheadBytes: number;
  /** Duration of a slice of a stream, ms. */
  readonly sliceMs: number;
}

/**
 * Owns the bytes of an incomplete packet and of packets that arrive during a pause. Throws for
 * lengths beyond the limits, except for a REQUEST, whose start is kept: `isCut`.
 */
export class PacketReader {
  readonly #limits: PacketLimits;
  readonly #keptBytesMax: number;
  readonly #receiver: PacketReceiver;
  readonly #packet: ReceivedPacket;
  #kept: Uint8Array = none;
  #keptStart = 0;
  #keptEnd = 0;
  #isBusy = false;
  /** A REQUEST that is being skipped. */
  #long: LongRequest | null = null;
  /** The bytes that were read last, and a view of them. All streams are read into one buffer. */
  #viewed: Uint8Array = none;
  #view: DataView = new DataView(none.buffer);

  constructor(limits: PacketLimits, receiver: PacketReceiver) {
    this.#limits = limits;
    this.#keptBytesMax = limits.keptBytesMax ?? defaultThresholds.packetKeptBytesMax;
    this.#receiver = receiver;
    this.#packet = {
      type: 0,
      zxid: 0 as Zxid,
      bytes: none,
      dataStart: -1,
      dataEnd: -1,
      authStart: 0,
      end: 0,
      isCut: false,
    };
  }

  /** Bytes that wait for the rest of their packet, or for `resume`. */
  get keptBytes(): number {
    return this.#keptEnd - this.#keptStart;
  }

  /**
   * Handles `bytes[start, end)`, which are valid during the call.
   * @throws JuteError when they are malformed
   */
  push(bytes: Uint8Array, start: number, end: number): void {
    if (this.keptBytes > 0 || this.#isBusy) {
      this.#keep(bytes, start, end);
      return this.resume();
    }
    const at = this.#take(bytes, start, end);
    if (at < end) this.#keep(bytes, at, end);
  }

  /**
   * Handles the packets that arrived during a pause.
   * @throws JuteError
   */
  resume(): void {
    if (this.#isBusy || this.keptBytes === 0) return;
    this.#keptStart = this.#take(this.#kept, this.#keptStart, this.#keptEnd);
    if (this.keptBytes > 0) return;
    this.#keptStart = 0;
    this.#keptEnd = 0;
    if (this.#kept.length > this.#keptBytesMax) this.#kept = none;
  }

  /** @returns the offset after the last handled byte */
  #take(bytes: Uint8Array, start: number, end: number): number {
    const receiver = this.#receiver;
    let at = start;
    this.#isBusy = true;
    if (bytes !== this.#viewed) {
      this.#viewed = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    }
    try {
      while (at < end && !receiver.isPaused) {
        if (receiver.isRaw) {
          const taken = receiver.onRaw(bytes, at, end);
          at += taken;
          if (receiver.isRaw) break;
        } else {
          const next =
            this.#long === null ? this.#parse(bytes, at, end) : this.#pass(bytes, at, end);
          if (next === -1) break;
          at = next;
          if (this.#long === null) receiver.onPacket(this.#packet);
        }
      }
    } finally {
      this.#isBusy = false;
    }
    return at;
  }

  /**
   * Continues to skip a REQUEST.
   * @returns the offset after it, or `end`
   */
  #pass(bytes: Uint8Array, start: number, end: number): number {
    const long = this.#long;
    assert(long !== null, 'a long request is being skipped');
    const at = long.pass(bytes, start, end);
    if (long.isPassed) {
      long.fill(this.#packet);
      this.#long = null;
    }
    return at;
  }

  /**
   * Starts to skip the packet at `start`.
   * @returns the offset to continue at; -1 when its head is incomplete
   */
  #beginLong(bytes: Uint8Array, start: number, end: number, dataBytes: number): number {
    const at = start + headBytes + requestHeadBytes;
    if (at > end) return -1;
    this.#long = new LongRequest(bytes, start, dataBytes);
    return this.#pass(bytes, at, end);
  }

  /**
   * Parses the packet at `start`.
   * @returns its end; -1 when it is incomplete
   */
  #parse(bytes: Uint8Array, start: number, end: number): number {
    if (end - start < headBytes) return -1;
    const view = this.#view;
    const packet = this.#packet;
    packet.isCut = false;
    packet.bytes = bytes;
    packet.type = view.getInt32(start);
    const zxid = view.getInt32(start + 4) * two32 + view.getUint32(start + 8);
    if (!Number.isSafeInteger(zxid)) throw new JuteError(`Zxid ${zxid} is beyond 2^53`);
    packet.zxid = zxid as Zxid;
    const length = view.getInt32(start + 12);
    const isRequest = packet.type === PacketType.request && length >= requestHeadBytes;
    if (isRequest && length > this.#limits.dataBytesMax) {
      return this.#beginLong(bytes, start, end, length);
    }
    if (length < -1 || length > this.#limits.dataBytesMax) {
      throw new JuteError(
        `A packet has ${length} bytes of data, the limit is ${this.#limits.dataBytesMax}`,
      );
    }
    packet.dataStart = length === -1 ? -1 : start + headBytes;
    const authStart = start + headBytes + Math.max(0, length);
    packet.dataEnd = length === -1 ? -1 : authStart;
    packet.authStart = authStart;
    if (authStart + 4 > end) return -1;
    packet.end = this.#skipIds(view, authStart, end);
    if (packet.end !== tooLong) return packet.end;
    if (isRequest) return this.#beginLong(bytes, start, end, length);
    throw new JuteError('A packet has too many ids');
  }

  /**
   * @returns the end of the ids; -1 when they are incomplete; `tooLong` when they exceed the limits
   */
  #skipIds(view: DataView, start: number, end: number): number {
    const count = view.getInt32(start);
    if (count < -1) throw new JuteError(`A packet has ${count} ids`);
    if (count > this.#limits.authIdsMax) return tooLong;
    let at = start + 4;
    for (let i = 0; i < count * 2; i++) {
      if (at + 4 > end) return -1;
      const length = Math.max(0, view.getInt32(at));
      at += 4 + length;
      if (at - start > this.#limits.authBytesMax) return tooLong;
    }
    return at <= end ? at : -1;
  }

  #keep(bytes: Uint8Array, start: number, end: number): void {
    const more = end - start;
    if (this.#keptEnd + more > this.#kept.length) {
      const kept = this.keptBytes;
      const room = Math.max(2 * (kept + more), Math.min(keptBytesMin, this.#keptBytesMax));
      const target = kept + more <= this.#kept.length / 2 ? this.#kept : new Uint8Array(room);
      target.set(this.#kept.subarray(this.#keptStart, this.#keptEnd));
      this.#kept = target;
      this.#keptStart = 0;
      this.#keptEnd = kept;
    }
    this.#kept.set(bytes.subarray(start, end), this.#keptEnd);
    this.#keptEnd += more;
  }
}

const two32 = 4294967296;
const none = new Uint8Array(0);
/** A result that is no offset. */
const tooLong = -2;
/** Size of the first buffer for an incomplete packet. */
const keptBytesMin = 4096;
