/**
 * The order of all bytes to one learner: packets that were written before a stream, the stream, and
 * later packets. Packets for many learners are written once per turn into a shared buffer, and
 * copied from there in order with this learner's own.
 */
import { assert, JuteError, JuteWriter } from '@meerkat/protocol';
import { type Clock, DiskError, type PeerNetwork, type PeerStreamId } from '../../base/ports.ts';
import { StorageError } from '../../storage/index.ts';
import type { LearnerHandlerLimits } from '../wire/packet-reader.ts';
import { StreamSlices } from './stream-slices.ts';

/** Data that is sent piece by piece before all later packets: a snapshot, or logs on disk. */
export interface SyncStream {
  /**
   * Writes the next piece.
   * @returns false when there is none, also in all later calls
   */
  writeNext(outbox: JuteWriter): boolean;
  close(): void;
}

interface OutboxEvents {
  /** The pause between two slices of the stream has ended. */
  onPauseEnded(): void;
  /** The source of the stream is damaged or incomplete. The outbox has to be closed. */
  onStreamFailed(reason: string): void;
}

/** Packets are queued only behind a stream, and `#sharedTaken` is within the shared buffer. */
export class LearnerOutbox {
  readonly #stream: PeerStreamId;
  readonly #peers: PeerNetwork;
  readonly #events: OutboxEvents;
  readonly #streamAheadBytes: number;
  readonly #slices: StreamSlices;
  #next = new JuteWriter(outboxBytes);
  #syncStream: SyncStream | null = null;
  /** Packets that have to wait for the end of the stream. */
  #queuedPackets: JuteWriter | null = null;
  /** The older ones of them, in pieces, so that a long queue is never copied or sent at once. */
  readonly #queuedPieces: Uint8Array[] = [];
  #queuedPiecesBytes = 0;
  #streamedBytes = 0;
  #shared: JuteWriter | null = null;
  /** Bytes of this turn's shared packets that are copied already. */
  #sharedTaken = 0;
  #isClosed = false;

  constructor(
    stream: PeerStreamId,
    { peers, clock }: { readonly peers: PeerNetwork; readonly clock: Clock },
    limits: LearnerHandlerLimits,
    events: OutboxEvents,
  ) {
    this.#stream = stream;
    this.#peers = peers;
    this.#events = events;
    this.#streamAheadBytes = limits.streamAheadBytes;
    this.#slices = new StreamSlices(clock, limits.sliceMs, () => events.onPauseEnded());
  }

  /** Whether a stream is being sent, or the packets that have waited for it. */
  get isStreaming(): boolean {
    return this.#syncStream !== null;
  }

  /** Size of the stream so far; 0 again after `onCaughtUp`. */
  get streamedBytes(): number {
    return this.#streamedBytes;
  }

  /** The most that a stream itself leaves unsent: its lead, and a piece with a znode of 1 MB. */
  get streamUnsentBytesMax(): number {
    return this.#streamedBytes === 0 ? 0 : 3 * this.#streamAheadBytes;
  }

  get unsentBytes(): number {
    const queuedBytes = this.#queuedPiecesBytes + (this.#queuedPackets?.length ?? 0);
    return this.#peers.unsentBytes(this.#stream) + queuedBytes;
  }

  /** Returns the buffer for the next packet, after copying the shared packets written so far. */
  writer(): JuteWriter {
    const writer = this.#queuedPackets ?? this.#next;
    const shared = this.#shared;
    if (shared === null || shared.length === this.#sharedTaken) return writer;
    assert(this.#sharedTaken < shared.length, 'shared packets stay until the end of the turn');
    writer.writeBytes(shared.bytes, this.#sharedTaken, shared.length);
    this.#sharedTaken = shared.length;
    return writer;
  }

  /** Also sends all packets that are written to `shared` from now on. */
  subscribe(shared: JuteWriter): void {
    this.#shared = shared;
    this.#sharedTaken = shared.length;
  }

  /** Copies the rest of the shared packets, whose buffer is about to be cleared. */
  endTurn(): void {
    this.writer();
    this.#sharedTaken = 0;
  }

  /** Sends a stream before all packets that are written from now on. */
  startStream(stream: SyncStream): void {
    assert(this.#queuedPackets === null, 'a learner gets one stream at a time');
    this.#syncStream = stream;
    this.#queuedPackets = new JuteWriter(outboxBytes);
  }

  /** Sends the written packets, or the next slice of the stream in front of them. */
  send(): void {
    const queued = this.#queuedPackets;
    if (queued !== null && queued.length >= this.#streamAheadBytes) {
      this.#queuedPieces.push(queued.toBytes());
      this.#queuedPiecesBytes += queued.length;
      queued.clear();
    }
    if (this.#syncStream !== null && this.#slices.begin()) this.#sendSlice(this.#syncStream);
    if (!this.#isClosed && this.#next.length > 0) this.#sendNext();
  }

  /** The learner has read the stream and everything behind it. */
  onCaughtUp(): void {
    this.#streamedBytes = 0;
  }

  close(): void {
    this.#isClosed = true;
    this.#shared = null;
    this.#syncStream?.close();
    this.#syncStream = null;
    this.#slices.close();
  }

  /** Sends pieces while the network has little left to send. */
  #sendSlice(stream: SyncStream): void {
    while (this.#peers.unsentBytes(this.#stream) < this.#streamAheadBytes) {
      const hasMore = this.#writeStreamPiece(stream) || this.#writeQueuedPiece();
      if (this.#isClosed) return;
      if (!hasMore) return this.#endStream(stream);
      if (!this.#sendNext() || !this.#slices.mayContinue()) return;
    }
  }

  #endStream(stream: SyncStream): void {
    const behind = this.#queuedPackets;
    assert(behind !== null && this.#queuedPiecesBytes === 0, 'older packets have left the queue');
    this.#syncStream = null;
    this.#queuedPackets = null;
    stream.close();
    this.#next.writeBytes(behind.bytes, 0, behind.length);
  }

  /** Returns false when the network keeps the buffer, because it could not send all of it. */
  #sendNext(): boolean {
    const next = this.#next;
    const isTaken = this.#peers.send(this.#stream, next.bytes, 0, next.length);
    if (isTaken) next.clear();
    else this.#next = new JuteWriter(outboxBytes);
    return isTaken;
  }

  #writeStreamPiece(stream: SyncStream): boolean {
    try {
      const before = this.#next.length;
      const hasMore = stream.writeNext(this.#next);
      this.#streamedBytes += this.#next.length - before;
      return hasMore;
    } catch (error) {
      const isOfDisk = error instanceof StorageError || error instanceof DiskError;
      if (!isOfDisk && !(error instanceof JuteError)) throw error;
      this.#events.onStreamFailed(error.message);
      return true;
    }
  }

  #writeQueuedPiece(): boolean {
    const piece = this.#queuedPieces.shift();
    if (piece === undefined) return false;
    this.#queuedPiecesBytes -= piece.length;
    this.#next.writeBytes(piece, 0, piece.length);
    return true;
  }
}

const outboxBytes = 16 * 1024;
