import { assert, ErrorCode, OpCode } from '@meerkat/protocol';
import { type ClientRequest, requestHeaderBytes } from './client-request.ts';

/**
 * Requests of one connection that wait for its earlier transactions, in order
 * (`CommitProcessor.java`). Stores copies of their bytes in one array.
 */
export class DeferredRequests {
  #bytes: Uint8Array = new Uint8Array(initialBytes);
  #view: DataView = new DataView(this.#bytes.buffer);
  #head = 0;
  #tail = 0;
  readonly #keptBytesMax: number;

  /** @param keptBytesMax see `Thresholds.deferredKeptBytesMax` */
  constructor(keptBytesMax: number) {
    this.#keptBytesMax = keptBytesMax;
  }

  /** Size of the stored requests, bytes. */
  get size(): number {
    return this.#tail - this.#head;
  }

  /**
   * Stores a request until transaction `afterSequence` is applied.
   *
   * @param mayBeWrite returned by `firstMayBeWrite`
   * @param error the answer, when it is known already. Only the header is stored then, except of a
   *   multi, whose reply depends on its operations
   * @param round for a linearizable read, which counts as a write here; else 0
   */
  push(
    request: ClientRequest,
    afterSequence: number,
    mayBeWrite: boolean,
    error: ErrorCode,
    round = 0,
  ): void {
    const { start, receivedMs } = request;
    const { bytes } = request.reader;
    const isWhole = error === ErrorCode.ok || request.type === OpCode.multi;
    const end = isWhole ? request.end : start + requestHeaderBytes;
    const length = end - start;
    this.#makeRoom(headerBytes + length);
    this.#view.setFloat64(this.#tail, afterSequence);
    this.#view.setFloat64(this.#tail + 8, receivedMs);
    this.#view.setInt32(this.#tail + 16, length);
    const kind = mayBeWrite ? Kind.mayBeWrite : Kind.read;
    this.#view.setInt16(this.#tail + 20, error);
    this.#view.setInt16(this.#tail + 22, round === 0 ? kind : kind | Kind.hasRound);
    this.#view.setInt32(this.#tail + 24, round);
    this.#bytes.set(bytes.subarray(start, end), this.#tail + headerBytes);
    this.#tail += headerBytes + length;
  }

  /** Whether the first request may run after transaction `sequence` and that round. */
  isReady(sequence: number, confirmedRound = 0): boolean {
    if (this.#head === this.#tail || this.#view.getFloat64(this.#head) > sequence) return false;
    return (this.#kindAt(this.#head, confirmedRound) & Kind.hasRound) === 0;
  }

  /** A linearizable read becomes an ordinary one when its round is confirmed. */
  #kindAt(at: number, confirmedRound: number): number {
    const kind = this.#view.getInt16(at + 22);
    if ((kind & Kind.hasRound) === 0) return kind;
    // Only the lower 32 bits of a round are stored.
    return ((confirmedRound - this.#view.getInt32(at + 24)) | 0) >= 0 ? kind ^ Kind.hasRound : kind;
  }

  /**
   * Passes the first request to `isReady` without removing it. Returns true when its answer is
   * known already.
   */
  peek(isReady: (bytes: Uint8Array, start: number, end: number) => boolean): boolean {
    if (this.#head === this.#tail || this.#view.getInt16(this.#head + 20) !== 0) return true;
    const start = this.#head + headerBytes;
    return isReady(this.#bytes, start, start + this.#view.getInt32(this.#head + 16));
  }

  /** The `mayBeWrite` of the first request. */
  get firstMayBeWrite(): boolean {
    return this.#head < this.#tail && this.#view.getInt16(this.#head + 22) !== Kind.read;
  }

  /**
   * Removes the first request and calls `run` with it. Its bytes are valid during the call.
   *
   * @param request object that is filled with the request
   */
  shift(request: ClientRequest, run: (request: ClientRequest, error: ErrorCode) => void): void {
    assert(this.#head < this.#tail, 'a request waits', this.#head, this.#tail);
    const error = this.#view.getInt16(this.#head + 20) as ErrorCode;
    this.#fill(request, this.#head);
    this.#head = this.#behind(this.#head);
    this.#dropSubmitted();
    run(request, error);
    if (this.#head === this.#tail) this.#reset();
  }

  /**
   * Submits the writes behind a write that has just left the queue, as if they had never waited.
   * Otherwise a client that keeps sending would get one write per commit, and never catch up. Each
   * remaining request waits for the last write before it.
   *
   * @param sequence the sequence number of the write that has left
   * @param readsMax how many reads may be passed: they are answered even if the client is slow
   * @param submit returns the sequence number of the write, or null if it has to stay
   */
  submitWrites(
    request: ClientRequest,
    sequence: number,
    readsMax: number,
    submit: (request: ClientRequest) => number | null,
    confirmedRound = 0,
  ): void {
    let newest = sequence;
    let reads = 0;
    for (let at = this.#head; at < this.#tail; at = this.#behind(at)) {
      this.#view.setFloat64(at, newest);
      if (this.#kindAt(at, confirmedRound) === Kind.read) {
        if (++reads > readsMax) break;
        continue;
      }
      const submitted = submit(this.#fill(request, at));
      if (submitted === null) break;
      newest = submitted;
      this.#view.setInt16(at + 22, Kind.submitted);
    }
    this.#dropSubmitted();
    if (this.#head === this.#tail) this.#reset();
  }

  /**
   * Lets the requests wait for the same writes in another route.
   *
   * @param sequences the new sequence numbers by the old ones. Other writes are answered.
   */
  renumber(sequences: ReadonlyMap<number, number>): void {
    for (let at = this.#head; at < this.#tail; at = this.#behind(at)) {
      this.#view.setFloat64(at, sequences.get(this.#view.getFloat64(at)) ?? 0);
    }
  }

  #fill(request: ClientRequest, at: number): ClientRequest {
    request.reset(this.#bytes, at + headerBytes, this.#behind(at), this.#view.getFloat64(at + 8));
    request.wasDeferred = true;
    return request;
  }

  #behind(at: number): number {
    return at + headerBytes + this.#view.getInt32(at + 16);
  }

  #dropSubmitted(): void {
    while (this.#head < this.#tail && this.#view.getInt16(this.#head + 22) === Kind.submitted) {
      this.#head = this.#behind(this.#head);
    }
  }

  #makeRoom(count: number): void {
    if (this.#tail + count <= this.#bytes.length) return;
    const waiting = this.size;
    let capacity = this.#bytes.length;
    while (capacity < waiting + count) capacity *= 2;
    const target = new Uint8Array(capacity);
    target.set(this.#bytes.subarray(this.#head, this.#tail));
    this.#bytes = target;
    this.#view = new DataView(target.buffer);
    this.#head = 0;
    this.#tail = waiting;
  }

  #reset(): void {
    this.#head = 0;
    this.#tail = 0;
    if (this.#bytes.length <= this.#keptBytesMax) return;
    this.#bytes = new Uint8Array(initialBytes);
    this.#view = new DataView(this.#bytes.buffer);
  }
}

/** A write that was submitted keeps its place until the reads before it have left. */
const Kind = { read: 0, mayBeWrite: 1, submitted: 2, hasRound: 4 } as const;
/** Before a request: sequence (8), arrival time (8), length (4), error (2), kind (2), round (4). */
const headerBytes = 28;
const initialBytes = 1024;
