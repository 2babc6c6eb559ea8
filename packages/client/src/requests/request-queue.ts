import { JuteWriter } from '@meerkat/protocol';
import { badArgument } from '../base/arguments.ts';
import { type BadArgumentsError, ProtocolError, RequestQueueFullError } from '../base/errors.ts';
import type { ClientLimits } from '../base/limits.ts';
import type { Clock, Stream } from '../base/ports.ts';
import { Ring } from '../base/ring.ts';
import type { PendingRequest } from './request.ts';

/** Options of `RequestQueue`. */
export interface RequestQueueOptions {
  readonly limits: ClientLimits;
  readonly clock: Clock;
  /** Called with the current time when bytes are written to the stream. */
  readonly onSent: (nowMs: number) => void;
}

/**
 * The requests of one client: those in flight, in the order of their replies, and those that wait
 * to be sent. Requests of one turn leave in one write. The queue has a stream while a server serves
 * the session.
 */
export class RequestQueue {
  readonly #limits: ClientLimits;
  readonly #clock: Clock;
  readonly #onSent: (nowMs: number) => void;
  readonly #inFlight = new Ring<PendingRequest>();
  readonly #waiting = new Ring<PendingRequest>();
  readonly #scratch = new JuteWriter();
  readonly #capacityWaiters = new Set<() => void>();
  #output = new JuteWriter(16 * 1024);
  #stream: Stream | null = null;
  #waitingBytes = 0;
  #xid = 0;
  #flushAtEndOfTurn = false;
  #onIdle: (() => void) | null = null;

  constructor(options: RequestQueueOptions) {
    this.#limits = options.limits;
    this.#clock = options.clock;
    this.#onSent = options.onSent;
  }

  /** Requests sent and not answered. */
  get inFlight(): number {
    return this.#inFlight.length;
  }

  /** Requests not sent yet. */
  get waiting(): number {
    return this.#waiting.length;
  }

  /** Whether `quiesce` waits for the requests in flight. */
  get isQuiescing(): boolean {
    return this.#onIdle !== null;
  }

  /** Sends a request, or queues it without a connection or at a limit. */
  submit(request: PendingRequest): void {
    if (this.#stream !== null && this.#waiting.length === 0 && this.#canSendMore()) {
      const start = this.#output.length;
      if (!this.#encode(this.#output, request)) return;
      this.#register(request, this.#output, start);
      return;
    }
    if (this.#isFull()) {
      request.reject(this.#fullError(request));
      return;
    }
    if (!this.#encode(this.#scratch.clear(), request)) return;
    request.frame = this.#scratch.toBytes();
    this.#waitingBytes += request.frame.length;
    this.#waiting.push(request);
  }

  /**
   * Sends a request with a special xid ahead of the waiting ones. Its reply comes in order. No
   * limit applies, since no caller would learn of a refusal.
   */
  submitSpecial(xid: number, request: PendingRequest): void {
    request.xid = xid;
    this.#inFlight.push(request);
    this.sendPacket((writer) => {
      writer.writeInt(xid);
      writer.writeInt(request.operation.opcode);
      request.encode(writer);
    });
  }

  /** Sends a packet whose reply may come out of order: a ping or credentials. */
  sendPacket(write: (writer: JuteWriter) => void): void {
    const start = this.#output.beginFrame();
    write(this.#output);
    this.#output.endFrame(start);
    this.#flushSoon();
  }

  /** Sets the stream of a new connection. `pump` then sends the waiting requests. */
  attach(stream: Stream): void {
    this.#stream = stream;
  }

  /** Sends waiting requests, as many as the limits allow. */
  pump(): void {
    if (this.#stream === null) return;
    while (this.#waiting.length > 0 && this.#canSendMore()) {
      const request = this.#waiting.shift() as PendingRequest;
      const frame = request.frame as Uint8Array;
      request.frame = null;
      this.#waitingBytes -= frame.length;
      if (request.isSettled) continue;
      const start = this.#output.length;
      this.#output.writeBytes(frame, 0, frame.length);
      this.#register(request, this.#output, start);
    }
    this.#notifyCapacity();
  }

  /**
   * Removes the request that a reply belongs to and returns it.
   *
   * @throws ProtocolError when the xid is not that of the oldest request in flight
   */
  matchReply(xid: number): PendingRequest {
    const request = this.#inFlight.peek();
    if (request === undefined) {
      throw new ProtocolError(`Received a reply with xid ${xid}, but no request is in flight`);
    }
    if (request.xid !== xid) {
      throw new ProtocolError(`Received a reply with xid ${xid}, expected xid ${request.xid}`);
    }
    this.#inFlight.shift();
    if (this.#waiting.length > 0 || this.#capacityWaiters.size > 0 || this.#onIdle !== null)
      this.#flushSoon();
    return request;
  }

  /** Stops sending over this connection, and calls back when no request is in flight any more. */
  quiesce(onIdle: () => void): void {
    this.#onIdle = onIdle;
    this.#flushSoon();
  }

  /** Cancels `quiesce`. */
  resume(): void {
    if (this.#onIdle === null) return;
    this.#onIdle = null;
    this.#flushSoon();
  }

  /** Drops the stream of a lost connection. The requests stay until `rejectAll`. */
  detach(): void {
    this.#stream = null;
    this.#onIdle = null;
    this.#output.clear();
  }

  /**
   * Removes all requests, in flight or waiting, and passes them to `reject` in order. `reject`
   * may submit them again.
   */
  rejectAll(reject: (request: PendingRequest) => void): void {
    const all: PendingRequest[] = [];
    for (const ring of [this.#inFlight, this.#waiting]) {
      for (let count = ring.length; count > 0; count--) all.push(ring.shift() as PendingRequest);
    }
    this.#waitingBytes = 0;
    for (const request of all) {
      request.frame = null;
      reject(request);
    }
    this.#notifyCapacity();
  }

  /** Resolves when a new request would be sent at once. */
  capacity(): Promise<void> {
    if (this.#waiting.length === 0 && this.#canSendMore()) return Promise.resolve();
    return new Promise((resolve) => {
      this.#capacityWaiters.add(resolve);
    });
  }

  /** Writes the requests collected in this turn to the stream. */
  flush(): void {
    this.#flushAtEndOfTurn = false;
    const stream = this.#stream;
    if (stream === null || this.#output.length === 0) return;
    this.#onSent(this.#clock.nowMs());
    const reusable = stream.write(this.#output.written());
    // Do not keep a buffer that one large request has made huge.
    if (reusable && this.#output.bytes.length <= outputBytesKept) this.#output.clear();
    else this.#output = new JuteWriter(16 * 1024);
  }

  #canSendMore(): boolean {
    if (this.#onIdle !== null) return false;
    const { inFlightRequestsMax, unsentBytesMax } = this.#limits;
    if (this.#inFlight.length >= inFlightRequestsMax) return false;
    const unsent = this.#stream === null ? 0 : this.#stream.unsentBytes;
    return unsent + this.#output.length < unsentBytesMax;
  }

  #isFull(): boolean {
    const { waitingRequestsMax, waitingBytesMax } = this.#limits;
    return this.#waiting.length >= waitingRequestsMax || this.#waitingBytes >= waitingBytesMax;
  }

  #fullError(request: PendingRequest): RequestQueueFullError {
    const count = `${this.#waiting.length} requests with ${this.#waitingBytes} bytes are waiting`;
    return new RequestQueueFullError(
      `Cannot ${request.operation.action} ${request.path}: the queue is full, ${count}. Wait for capacity()`,
    );
  }

  /**
   * Appends the frame of a request, with an xid of 0. Returns false when the request has failed.
   */
  #encode(writer: JuteWriter, request: PendingRequest): boolean {
    const { operation } = request;
    const start = writer.beginFrame();
    writer.writeInt(0);
    writer.writeInt(operation.opcode);
    try {
      request.encode(writer);
    } catch (error) {
      writer.length = start;
      request.reject(error);
      return false;
    }
    const bytes = writer.length - start - 4;
    if (bytes <= this.#limits.requestBytesMax) {
      writer.endFrame(start);
      return true;
    }
    writer.length = start;
    request.reject(this.#tooLargeError(request, bytes));
    return false;
  }

  #tooLargeError(request: PendingRequest, bytes: number): BadArgumentsError {
    const { path, operation } = request;
    const rule = `at most ${this.#limits.requestBytesMax} bytes (option requestBytesMax; the server's limit is jute.maxbuffer)`;
    return badArgument(`${operation.action} ${path}`, 'the size of the request', bytes, rule, path);
  }

  #register(request: PendingRequest, writer: JuteWriter, start: number): void {
    this.#xid = nextXid(this.#xid);
    request.xid = this.#xid;
    writer.view.setInt32(start + 4, request.xid);
    this.#inFlight.push(request);
    this.#flushSoon();
  }

  #flushSoon(): void {
    if (this.#flushAtEndOfTurn) return;
    this.#flushAtEndOfTurn = true;
    this.#clock.endOfTurn(this.#endOfTurn);
  }

  readonly #endOfTurn = (): void => {
    this.pump();
    this.flush();
    if (this.#onIdle !== null && this.#inFlight.length === 0) this.#onIdle();
  };

  #notifyCapacity(): void {
    if (this.#capacityWaiters.size === 0 || this.#waiting.length > 0 || !this.#canSendMore())
      return;
    const waiters = [...this.#capacityWaiters];
    this.#capacityWaiters.clear();
    for (const resolve of waiters) resolve();
  }
}

/** Xids start again after 31 bits: negative ones are special, and 0 means "not sent". */
export function nextXid(xid: number): number {
  return xid === 0x7fffffff ? 1 : xid + 1;
}

const outputBytesKept = 1024 * 1024;
