import { performance } from 'node:perf_hooks';
import { releaseChunk, suitsChunk, takeChunk } from '../base/chunks.ts';
import { serverLimits } from '../base/limits.ts';
import { Kind } from './records.ts';
import { type RecordReceiver, Ring } from './ring.ts';

/**
 * One end of the connection between two threads: a ring in each direction. Records and messages of
 * any length arrive in the order in which they were sent.
 */
export class Link<Sent, Received> implements RecordReceiver, RecordSender {
  /** Size of the long records that wait for room in the ring, bytes. */
  longBacklogBytes = 0;
  readonly #options: LinkOptions<Received>;
  readonly #outgoing: Ring;
  readonly #incoming: Ring;
  /** Records that wait for room. Each stream bounds its part, by its credit or `unsentBytes`. */
  readonly #backlog = new Set<WaitingRecord>();
  #messageParts: Uint8Array[] = [];
  #isWakeScheduled = false;
  #isSleepScheduled = false;
  #isClosed = false;
  #sliceEndMs = 0;
  #sliceRecords = 0;

  constructor(options: LinkOptions<Received>) {
    this.#options = options;
    this.#outgoing = new Ring(options.outgoing);
    this.#incoming = new Ring(options.incoming);
    this.#scheduleSleep();
  }

  /** A number that changes whenever the other thread reads. */
  get progress(): number {
    return this.#outgoing.readPosition;
  }

  send(
    kind: number,
    stream: number,
    bytes: Uint8Array = noBytes,
    end: number = bytes.length,
  ): void {
    if (this.#isClosed) return;
    let start = 0;
    do {
      const next = Math.min(end, start + this.#outgoing.payloadBytesMax);
      if (this.#backlog.size > 0 || !this.#outgoing.write(kind, stream, bytes, start, next)) {
        const length = next - start;
        const copy = suitsChunk(length) ? takeChunk() : Buffer.allocUnsafe(length);
        copy.set(bytes.subarray(start, next));
        this.#backlog.add({ kind, stream, bytes: copy, length });
        this.longBacklogBytes += longBytes(length);
      }
      start = next;
    } while (start < end);
    this.#scheduleWake();
  }

  /** Sends a value that JSON can represent. */
  post(message: Sent): void {
    this.send(Kind.messagePart, 0, Buffer.from(JSON.stringify(message)));
    this.send(Kind.messageEnd, 0);
  }

  /** Continues in both directions, after the other thread has called its `wake`. */
  onWake(): void {
    if (this.#isClosed) return;
    for (const record of this.#backlog) {
      const { kind, stream, bytes, length } = record;
      if (!this.#outgoing.write(kind, stream, bytes, 0, length)) break;
      releaseChunk(bytes);
      this.#backlog.delete(record);
      this.longBacklogBytes -= longBytes(length);
      this.#scheduleWake();
    }
    this.#sliceEndMs = performance.now() + this.#options.sliceMs;
    this.#sliceRecords = 0;
    this.#incoming.read(this, this.#isSliceOver);
    if (this.#incoming.takeWriterMark()) this.#options.wake();
    this.#scheduleSleep();
  }

  onRecord(kind: number, stream: number, bytes: Uint8Array, end: number): void {
    const { receiver } = this.#options;
    if (kind === Kind.messagePart) return void this.#messageParts.push(bytes.slice(0, end));
    if (kind !== Kind.messageEnd) return receiver.onRecord(kind, stream, bytes, end);
    const text = Buffer.concat(this.#messageParts).toString();
    this.#messageParts = [];
    receiver.onMessage(JSON.parse(text) as Received);
  }

  /** Stops sending and receiving. */
  close(): void {
    this.#isClosed = true;
    this.#backlog.clear();
  }

  /** A throttled process is paused within most slices, which would then end after a few records. */
  readonly #isSliceOver = (): boolean =>
    this.#isClosed ||
    (++this.#sliceRecords >= serverLimits.ioSliceRecordsMin &&
      performance.now() >= this.#sliceEndMs);

  #scheduleWake(): void {
    if (this.#isWakeScheduled) return;
    this.#isWakeScheduled = true;
    this.#options.afterBatch(this.#wakeReader);
  }

  readonly #wakeReader = (): void => {
    this.#isWakeScheduled = false;
    if (this.#outgoing.publish()) this.#options.wake();
  };

  /** Records that arrive during the rest of this turn need no wake-up. */
  #scheduleSleep(): void {
    if (this.#isSleepScheduled) return;
    this.#isSleepScheduled = true;
    setImmediate(this.#sleep);
  }

  readonly #sleep = (): void => {
    this.#isSleepScheduled = false;
    if (!this.#incoming.trySleep()) this.onWake();
  };
}

/** The memory and the collaborators of a link. */
export interface LinkOptions<Received> {
  readonly outgoing: SharedArrayBuffer;
  readonly incoming: SharedArrayBuffer;
  readonly receiver: RecordReceiver & { onMessage(message: Received): void };
  /** Time after which further records wait until the thread has polled its sockets, ms. */
  readonly sliceMs: number;
  /** Causes a call of `onWake` in the other thread. */
  readonly wake: () => void;
  /** Calls back when this thread has no more to send for now. A batch costs one wake-up. */
  readonly afterBatch: (callback: () => void) => void;
}

/** Sends the records of streams. */
export interface RecordSender {
  /** Sends a copy of `bytes[0, end)`, in several records if it is long. Default: no payload. */
  send(kind: number, stream: number, bytes?: Uint8Array, end?: number): void;
}

interface WaitingRecord {
  readonly kind: number;
  readonly stream: number;
  /** Has the payload in its first `length` bytes. */
  readonly bytes: Buffer;
  readonly length: number;
}

function longBytes(length: number): number {
  return length > serverLimits.ioLongRecordBytes ? length : 0;
}

const noBytes = new Uint8Array(0);
