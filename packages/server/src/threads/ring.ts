import { assert } from '@meerkat/protocol';

/**
 * A queue of records in shared memory, from one thread to one other. Each has its own `Ring` over
 * the same memory, and either writes or reads.
 *
 * Neither side blocks or polls. A side that cannot continue sets a mark and then looks again; the
 * other side advances and then takes the mark. In every order of these four steps, one of the two
 * sees the other, so no wake-up is lost.
 *
 * A record is a stream id (32 bits), a kind (8), a length (24) and the payload. Records start at
 * multiples of 8, because V8 copies shared memory byte by byte unless both arrays are aligned.
 */
export class Ring {
  /** Maximum length of a payload: an eighth of the capacity. */
  readonly payloadBytesMax: number;
  readonly #control: Int32Array;
  readonly #words: Int32Array;
  readonly #bytes: Uint8Array;
  readonly #mask: number;
  readonly #payload: Uint8Array;

  /** Creates the memory of an empty ring. The capacity is a power of two from 64 to 64 MB. */
  static allocate(capacityBytes: number): SharedArrayBuffer {
    assert((capacityBytes & (capacityBytes - 1)) === 0, 'a capacity is a power of two');
    return new SharedArrayBuffer(controlBytes + capacityBytes);
  }

  constructor(memory: SharedArrayBuffer) {
    this.#control = new Int32Array(memory, 0, controlBytes / 4);
    this.#words = new Int32Array(memory, controlBytes);
    this.#bytes = new Uint8Array(memory, controlBytes);
    this.#mask = this.#bytes.length - 1;
    this.payloadBytesMax = this.#bytes.length / 8;
    this.#payload = new Uint8Array(this.payloadBytesMax);
  }

  /** Number of bytes read so far, modulo 2^32. */
  get readPosition(): number {
    return Atomics.load(this.#control, Control.head);
  }

  /** Appends `bytes[start, end)`. Without room, marks the writer as waiting and returns false. */
  write(kind: number, stream: number, bytes: Uint8Array, start: number, end: number): boolean {
    const length = end - start;
    assert(length <= this.payloadBytesMax, 'a payload fits into a record', length);
    const tail = this.#control[Control.written] as number;
    const next = positionAfter(tail, length);
    if (!this.#hasRoomUntil(next)) {
      Atomics.store(this.#control, Control.writerWaits, 1);
      if (!this.#hasRoomUntil(next)) return false;
    }
    const word = (tail & this.#mask) >> 2;
    this.#words[word] = stream;
    this.#words[word + 1] = (kind << 24) | length;
    const at = (tail + headerBytes) & this.#mask;
    const first = Math.min(length, this.#bytes.length - at);
    copy(bytes, start, this.#bytes, at, first);
    copy(bytes, start + first, this.#bytes, 0, length - first);
    this.#control[Control.written] = next;
    return true;
  }

  /**
   * Shows the written records to the reader. If it saw each at once, a reader that is faster than
   * the writer would spend a turn of its event loop on every one.
   *
   * @returns whether the reader has to be woken; true once for each mark
   */
  publish(): boolean {
    Atomics.store(this.#control, Control.tail, this.#control[Control.written] as number);
    return Atomics.exchange(this.#control, Control.readerWaits, 0) === 1;
  }

  /**
   * Reads the published records. Later ones wait, so a fast writer cannot keep it here.
   *
   * @param mustStop asked after each record
   */
  read(receiver: RecordReceiver, mustStop?: () => boolean): void {
    const tail = Atomics.load(this.#control, Control.tail);
    for (let head = this.readPosition; head !== tail;) {
      const word = (head & this.#mask) >> 2;
      const stream = this.#words[word] as number;
      const kindAndLength = this.#words[word + 1] as number;
      const length = kindAndLength & 0xff_ffff;
      const at = (head + headerBytes) & this.#mask;
      const first = Math.min(length, this.#bytes.length - at);
      copy(this.#bytes, at, this.#payload, 0, first);
      copy(this.#bytes, 0, this.#payload, first, length - first);
      head = positionAfter(head, length);
      Atomics.store(this.#control, Control.head, head);
      receiver.onRecord(kindAndLength >>> 24, stream, this.#payload, length);
      if (mustStop?.() === true) return;
    }
  }

  /** After reading: whether the writer has to be woken. True once for each mark. */
  takeWriterMark(): boolean {
    return Atomics.exchange(this.#control, Control.writerWaits, 0) === 1;
  }

  /** Marks the reader as waiting. Returns false if it has to read again instead. */
  trySleep(): boolean {
    Atomics.store(this.#control, Control.readerWaits, 1);
    if (Atomics.load(this.#control, Control.tail) === this.readPosition) return true;
    Atomics.store(this.#control, Control.readerWaits, 0);
    return false;
  }

  #hasRoomUntil(position: number): boolean {
    return ((position - this.readPosition) | 0) <= this.#bytes.length;
  }
}

/** Receives the records of a ring. */
export interface RecordReceiver {
  /** The payload is `bytes[0, end)`. It is not in shared memory, and valid only during the call. */
  onRecord(kind: number, stream: number, bytes: Uint8Array, end: number): void;
}

/** Indexes of the control words, each in a cache line of its own. */
export const Control = {
  tail: 0,
  head: 16,
  readerWaits: 32,
  writerWaits: 48,
  /** The next tail. Only the writer uses it. */
  written: 64,
} as const;

const controlBytes = 320;
const headerBytes = 8;
/** Up to this length, a loop is cheaper than creating a view. */
const loopBytesMax = 48;

function positionAfter(position: number, payloadBytes: number): number {
  return (position + headerBytes + payloadBytes + 7) & ~7;
}

function copy(from: Uint8Array, start: number, to: Uint8Array, at: number, length: number): void {
  if (length <= loopBytesMax)
    for (let i = 0; i < length; i++) to[at + i] = from[start + i] as number;
  else to.set(length === from.length ? from : from.subarray(start, start + length), at);
}
