import type { Socket } from 'node:net';
import {
  JuteReader,
  JuteWriter,
  OpCode,
  readConnectResponse,
  SpecialXid,
  writeConnectRequest,
} from '@meerkat/protocol';
import { type Dial, dialPlain, type HostAndPort } from '../../base/dial.ts';
import type { Recorder } from './recorder.ts';
import type { RequestSource } from './request-source.ts';
import { closeSessionTemplate, pingTemplate } from './request-template.ts';

/** The size of one read; longer replies are assembled from several reads. */
const readBytesMax = 256 * 1024;
/** The size of one write, unless a single request is longer. */
const writeBytesMax = 256 * 1024;
/** The longest reply that is accepted. */
const replyBytesMax = 256 * 1024 * 1024;
const connectTimeoutMs = 10_000;
const reconnectDelayMs = 1_000;

/** Shared by all sockets: Node calls back for each read before it starts the next one. */
const readBuffer = Buffer.allocUnsafe(readBytesMax);
const ping = pingTemplate().bytes;

/** Parameters of one run on one connection. */
export interface ConnectionLoad {
  readonly source: RequestSource;
  /** Number of requests in flight. */
  readonly depth: number;
  readonly recorder: Recorder;
  /**
   * Whether to open a new session when the server closes the connection. If false, the run fails.
   */
  readonly reconnects: boolean;
}

/**
 * A connection with one session, optimized for load: requests are sent in batches when replies
 * arrive, and only the header of a reply is decoded.
 */
export class LoadConnection {
  readonly #host: HostAndPort;
  readonly #sessionTimeoutMs: number;
  readonly #dial: Dial;
  #socket: Socket | undefined;
  #load: ConnectionLoad | undefined;
  #finish: ((failure?: Error) => void) | undefined;
  #onHandshake: ((failure?: Error) => void) | undefined;
  /** Ring buffer with the send time of each request in flight, in ms. */
  #sentAtMs: Float64Array = new Float64Array(1);
  /** Parallel to `#sentAtMs`. */
  #expectedCodes: Int32Array = new Int32Array(1);
  #lastWriteMs = 0;
  /** A third of the session timeout that the server has granted. */
  #pingAfterMs = 0;
  #oldest = 0;
  #inFlight = 0;
  #nextXid = 1;
  #expectedXid = 1;
  #output: Buffer = Buffer.alloc(0);
  /** The received part of an incomplete reply. */
  #partial: Buffer = Buffer.alloc(0);
  #partialBytes = 0;
  #failure: Error | undefined;

  constructor(host: HostAndPort, sessionTimeoutMs: number, dial: Dial = dialPlain) {
    this.#host = host;
    this.#dial = dial;
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  /** Connects and opens a session. */
  connect(): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(
        () => this.#fail(`no reply to the connect request within ${connectTimeoutMs} ms`),
        connectTimeoutMs,
      );
      this.#onHandshake = (failure) => {
        clearTimeout(timer);
        this.#onHandshake = undefined;
        if (failure === undefined) resolve();
        else reject(failure);
      };
      this.#open();
    });
  }

  /**
   * Sends the requests of the source. Resolves when the source is exhausted and all replies have
   * arrived.
   */
  run(load: ConnectionLoad): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#load = load;
      this.#sentAtMs = new Float64Array(load.depth);
      this.#expectedCodes = new Int32Array(load.depth);
      this.#oldest = 0;
      this.#finish = (failure) => {
        this.#load = undefined;
        this.#finish = undefined;
        if (failure === undefined) resolve();
        else reject(failure);
      };
      if (this.#socket !== undefined) this.#sendRequests(load);
      else this.#onClosed();
    });
  }

  /** Asks the source again, after it has had no request. */
  resume(): void {
    if (this.#load !== undefined && this.hasSession) this.#sendRequests(this.#load);
  }

  /** Sends a ping if the connection has been idle for a third of the session timeout. */
  keepAlive(nowMs: number): void {
    if (!this.hasSession || nowMs - this.#lastWriteMs < this.#pingAfterMs) return;
    this.#lastWriteMs = nowMs;
    this.#socket?.write(ping);
  }

  /** Closes the session. Resolves when the server has closed the connection. */
  close(): Promise<void> {
    const socket = this.#socket;
    if (socket === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(() => socket.destroy(), connectTimeoutMs);
      socket.once('close', () => {
        clearTimeout(timer);
        resolve();
      });
      const bytes = Buffer.alloc(64);
      socket.write(bytes.subarray(0, closeSessionTemplate().copyTo(bytes, 0, this.#nextXid)));
    });
  }

  /**
   * Closes the socket at once. A run in progress ends as if the server had closed the connection.
   */
  destroy(): void {
    this.#socket?.destroy();
  }

  /** Whether the connection is open and has its session. */
  get hasSession(): boolean {
    return this.#socket !== undefined && this.#onHandshake === undefined;
  }

  #open(): void {
    const socket = this.#dial(this.#host, {
      buffer: readBuffer,
      callback: (bytes) => {
        this.#onBytes(bytes);
        return true;
      },
    });
    this.#socket = socket;
    this.#nextXid = 1;
    this.#expectedXid = 1;
    this.#partialBytes = 0;
    this.#failure = undefined;
    socket.write(this.#connectRequest());
    socket.on('error', (error) => {
      this.#failure ??= this.#errorOf(reasonOf(error));
    });
    socket.once('close', () => this.#onClosed());
  }

  #connectRequest(): Uint8Array {
    const writer = new JuteWriter(64);
    const start = writer.beginFrame();
    writeConnectRequest(writer, {
      protocolVersion: 0,
      lastZxidSeen: 0,
      timeOut: this.#sessionTimeoutMs,
      sessionIdHi: 0,
      sessionIdLo: 0,
      passwd: new Uint8Array(16),
      readOnly: false,
    });
    writer.endFrame(start);
    return writer.toBytes();
  }

  /** Encodes requests until `depth` are in flight, and writes them. */
  #sendRequests(load: ConnectionLoad): void {
    const { source, depth } = load;
    let more = true;
    while (more && this.#inFlight < depth) {
      const output = this.#freeOutput(source.requestBytesMax);
      const lastStart = output.length - source.requestBytesMax;
      const nowMs = performance.now();
      let length = 0;
      while (this.#inFlight < depth && length <= lastStart) {
        const end = source.encode(output, length, this.#nextXid);
        if (end === -1) {
          more = false;
          break;
        }
        this.#nextXid = this.#nextXid === 0x7fffffff ? 1 : this.#nextXid + 1;
        let slot = this.#oldest + this.#inFlight;
        if (slot >= depth) slot -= depth;
        this.#sentAtMs[slot] = source.causedAtMs ?? nowMs;
        this.#expectedCodes[slot] = source.expectedCode ?? 0;
        this.#inFlight++;
        length = end;
      }
      if (length === 0) break;
      this.#lastWriteMs = nowMs;
      this.#socket?.write(output.subarray(0, length));
    }
    if (this.#inFlight === 0 && source.isExhausted) this.#finish?.();
  }

  /** Returns a buffer that no pending write uses. */
  #freeOutput(requestBytesMax: number): Buffer {
    const depth = this.#sentAtMs.length;
    const wanted = Math.max(requestBytesMax, Math.min(writeBytesMax, requestBytesMax * depth));
    const isBusy = (this.#socket?.writableLength ?? 0) > 0;
    if (isBusy || this.#output.length < wanted) this.#output = Buffer.allocUnsafeSlow(wanted);
    return this.#output;
  }

  #onBytes(readLength: number): void {
    const nowMs = performance.now();
    let at = this.#partialBytes === 0 ? 0 : this.#completePartial(readLength, nowMs);
    while (readLength - at >= 4) {
      const length = this.#frameLength(readBuffer, at);
      if (length === -1) return;
      if (readLength - at - 4 < length) break;
      this.#onFrame(readBuffer, at + 4, length, nowMs);
      at += 4 + length;
    }
    if (at < readLength) this.#addToPartial(at, readLength);
    this.resume();
  }

  /** Appends received bytes to the incomplete frame. Returns the offset of the next frame. */
  #completePartial(readLength: number, nowMs: number): number {
    let at = 0;
    if (this.#partialBytes < 4) {
      at = Math.min(4 - this.#partialBytes, readLength);
      this.#addToPartial(0, at);
      if (this.#partialBytes < 4) return at;
    }
    const length = this.#frameLength(this.#partial, 0);
    if (length === -1) return readLength;
    const end = Math.min(readLength, at + 4 + length - this.#partialBytes);
    this.#addToPartial(at, end, 4 + length);
    if (this.#partialBytes < 4 + length) return readLength;
    this.#partialBytes = 0;
    this.#onFrame(this.#partial, 4, length, nowMs);
    return end;
  }

  #addToPartial(start: number, end: number, expectedBytes = 64): void {
    const length = this.#partialBytes + end - start;
    if (this.#partial.length < length) {
      const grown = Buffer.allocUnsafeSlow(Math.max(length, expectedBytes));
      this.#partial.copy(grown, 0, 0, this.#partialBytes);
      this.#partial = grown;
    }
    readBuffer.copy(this.#partial, this.#partialBytes, start, end);
    this.#partialBytes = length;
  }

  /**
   * Reads the length of the frame at `at`. Closes the connection and returns -1 when it is invalid.
   */
  #frameLength(bytes: Buffer, at: number): number {
    const length = readInt(bytes, at);
    if (length >= 16 && length <= replyBytesMax) return length;
    this.#fail(`the server sent an invalid reply length, ${length} bytes`);
    return -1;
  }

  #onFrame(bytes: Buffer, at: number, length: number, nowMs: number): void {
    if (this.#onHandshake !== undefined) {
      this.#onConnectResponse(bytes, at, length);
      return;
    }
    const xid = readInt(bytes, at);
    const load = this.#load;
    // The reply to closeSession arrives after the load.
    if (load === undefined) return;
    const { recorder, source } = load;
    if (xid === SpecialXid.notification) {
      recorder.watchEvents++;
      source.onEvent?.();
    }
    if (xid <= 0) return;
    if (this.#inFlight === 0 || xid !== this.#expectedXid) {
      this.#fail(`the server replied to request ${xid} before ${this.#expectedXid}`);
      return;
    }
    const slot = this.#oldest;
    recorder.latencies.record((nowMs - (this.#sentAtMs[slot] as number)) * 1000);
    this.#expectedXid = xid === 0x7fffffff ? 1 : xid + 1;
    this.#oldest = slot + 1 === this.#sentAtMs.length ? 0 : slot + 1;
    this.#inFlight--;
    let errorCode = readInt(bytes, at + 12);
    if (errorCode === 0 && source.hasTransactions) {
      errorCode = transactionFailure(bytes, at + 16, at + length);
    }
    if (errorCode !== 0 && errorCode !== this.#expectedCodes[slot]) recorder.countError(errorCode);
    source.onReply?.(errorCode);
  }

  #onConnectResponse(bytes: Buffer, at: number, length: number): void {
    try {
      const response = readConnectResponse(new JuteReader(bytes, at, at + length));
      this.#pingAfterMs = response.timeOut / 3;
      this.#lastWriteMs = performance.now();
      if (response.timeOut > 0) this.#onHandshake?.();
      else this.#fail('the server refused the session');
    } catch {
      this.#fail('the reply is not that of a ZooKeeper server');
    }
  }

  #fail(reason: string): void {
    this.#failure ??= this.#errorOf(reason);
    this.#socket?.destroy();
  }

  #onClosed(): void {
    this.#socket = undefined;
    const failure = this.#failure ?? this.#errorOf('the server closed it');
    if (this.#onHandshake !== undefined) {
      this.#onHandshake(failure);
      return;
    }
    const load = this.#load;
    if (load === undefined) return;
    load.recorder.countLoss(this.#inFlight, failure.message);
    this.#inFlight = 0;
    this.#oldest = 0;
    load.source.onLoss?.();
    if (load.reconnects) this.#reconnectLater(load);
    else this.#finish?.(failure);
  }

  /** Tries to connect again after a delay, until it succeeds or the source is exhausted. */
  #reconnectLater(load: ConnectionLoad): void {
    setTimeout(() => {
      if (load.source.isExhausted) this.#finish?.();
      else this.connect().catch(() => this.#reconnectLater(load));
    }, reconnectDelayMs);
  }

  #errorOf(reason: string): Error {
    return new Error(`Connection to ${this.#host.host}:${this.#host.port} failed: ${reason}`);
  }
}

function readInt(bytes: Buffer, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}

/**
 * Returns the error code of a failed transaction, 0 when it succeeded. A failed one has an error
 * response for each operation, with code 0 for those before the failed one.
 */
function transactionFailure(bytes: Buffer, start: number, end: number): number {
  const resultBytes = 13;
  for (let at = start; at + resultBytes <= end; at += resultBytes) {
    if (readInt(bytes, at) !== OpCode.error || bytes[at + 4] !== 0) return 0;
    const code = readInt(bytes, at + 5);
    if (code !== 0) return code;
  }
  return 0;
}

/** The error for a host name with several addresses is an AggregateError without a message. */
function reasonOf(error: NodeJS.ErrnoException): string {
  return error.message || error.code || 'unknown';
}
