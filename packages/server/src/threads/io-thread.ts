import type { Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import type { Clock, TimerListener } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';
import type { ClientStream } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import { SocketChannel } from '../runtime/socket-channel.ts';
import { LentStream } from './lent-stream.ts';
import { Link } from './link.ts';
import {
  type Command,
  Gauge,
  Kind,
  type Notice,
  type ProgramTypes,
  type ThreadData,
} from './records.ts';
import { RemoteStream } from './remote-stream.ts';
import { Ring } from './ring.ts';

/** One I/O thread, as the engine's thread sees it. When it ends, all its streams are closed. */
export class IoThread<Types extends ProgramTypes> implements TimerListener {
  /** Resolves when the thread accepts sockets, or to false if it ends before. */
  readonly started: Promise<boolean>;
  /** Resolves to the reason of the end, after the streams were closed. */
  readonly ended: Promise<Error>;
  readonly #options: IoThreadOptions<Types>;
  readonly #memory = {
    toThread: Ring.allocate(serverLimits.ioRingBytes),
    fromThread: Ring.allocate(serverLimits.ioRingBytes),
    gauges: new Int32Array(new SharedArrayBuffer(4 * Object.keys(Gauge).length)),
  };
  readonly #link: Link<Command<Types>, Notice<Types['report']>>;
  readonly #streams = new Map<number, RemoteStream>();
  readonly #end = new AbortController();
  #worker: Worker | null = null;
  /** Null unless the thread is ready. */
  #channel: SocketChannel | null = null;
  #onReady: () => void = () => {};
  #lastId = 0;
  /** See `Gauge.received`. */
  #passedCount = 0;
  #timer = 0;
  #lastProgress = 0;
  #idleChecks = 0;
  /** The state that the streams were told last. */
  #isStuck = false;

  constructor(options: IoThreadOptions<Types>) {
    this.#options = options;
    this.#link = new Link({
      outgoing: this.#memory.toThread,
      incoming: this.#memory.fromThread,
      receiver: this,
      sliceMs: serverLimits.ioSliceMs,
      wake: () => this.#worker?.postMessage(null),
      // The engine sends all replies of a turn in one callback.
      afterBatch: (callback) => process.nextTick(callback),
    });
    const { signal } = this.#end;
    this.ended = new Promise((resolve) => {
      signal.addEventListener('abort', () => {
        this.#release();
        resolve(signal.reason as Error);
      });
    });
    this.onTimer();
    this.started = this.#start();
  }

  /** Whether `adopt` and `lend` may be called. */
  get isReady(): boolean {
    return this.#channel !== null;
  }

  /** Whether it is ready and does not seem to be stuck. */
  get isResponsive(): boolean {
    const isSilent =
      this.#idleChecks >= serverLimits.ioSuspectChecks &&
      this.#link.progress === this.#lastProgress;
    return this.isReady && !isSilent;
  }

  /** See `Network.isCongested`. A stuck thread must not stop the clients of the others. */
  get isCongested(): boolean {
    return this.#link.longBacklogBytes > serverLimits.ioBacklogBytesMax && this.isResponsive;
  }

  /** Time that its event loop has not been idle so far, ms. */
  get busyMs(): number {
    return this.#worker?.performance.eventLoopUtilization().active ?? 0;
  }

  /** Number of open streams. */
  get streamCount(): number {
    return this.#streams.size;
  }

  /** The number of unfinished streams that the program has published last. */
  get gauge(): number {
    return Atomics.load(this.#memory.gauges, Gauge.unfinished);
  }

  /** Whether few of its new sockets are on their way, or wait for the processor. */
  get hasRoom(): boolean {
    const { gauges } = this.#memory;
    const onTheWay = (this.#passedCount - Atomics.load(gauges, Gauge.received)) | 0;
    return onTheWay + Atomics.load(gauges, Gauge.waiting) < serverLimits.tlsUnstartedMax;
  }

  /** Moves a socket to the thread. The stream has to be started in the same turn. */
  adopt(socket: Socket, origin: Types['origin']): ClientStream {
    this.#channel?.pass(socket);
    return this.#openStream(origin);
  }

  /** Like `adopt`, but the socket can be recalled. See `LentStream` for the parameters. */
  lend(socket: Socket, origin: Types['origin'], onEnded: () => void): LentStream {
    const stream = new LentStream(socket, this.#openStream(origin), onEnded);
    this.#channel?.lend(socket, () => stream.onChannelDone());
    return stream;
  }

  /** Sends a value to the program. It arrives before all sockets that are adopted later. */
  update(update: Types['update']): void {
    this.#link.post({ type: 'update', update });
  }

  /** Ends the thread after the records sent so far, or after `ioExitTimeoutMs`. */
  async close(): Promise<void> {
    this.#link.post({ type: 'exit' });
    const timer = setTimeout(() => this.#end.abort(), serverLimits.ioExitTimeoutMs);
    await Promise.all([this.started, this.ended]);
    clearTimeout(timer);
  }

  onRecord(kind: number, id: number, bytes: Uint8Array, end: number): void {
    // A released stream would miss the next check.
    if (kind === Kind.released) this.#setStuck(false);
    const stream = this.#streamOf(id);
    if (kind === Kind.close || kind === Kind.released) this.#streams.delete(id);
    if (kind === Kind.close) stream.onSocketClosed();
    else stream.onRecord(kind, bytes, end);
  }

  onMessage(notice: Notice<Types['report']>): void {
    if (notice.type === 'ready') return this.#onReady();
    if (notice.type === 'report') return this.#options.onReport(notice.report);
    const stream = this.#streamOf(notice.stream);
    stream.secure = notice.secure;
    stream.identities = notice.identities;
    stream.expiry = notice.expiry;
    stream.certificateClient = notice.certificateClient;
  }

  /** Ends a stuck thread. It counts checks instead of time, so a pause of the process ends none. */
  onTimer(): void {
    const { ioCheckMs, ioIdleChecksMax, ioStartChecksMax, ioSuspectChecks } = serverLimits;
    const { progress } = this.#link;
    this.#idleChecks = progress === this.#lastProgress ? this.#idleChecks + 1 : 0;
    this.#lastProgress = progress;
    if (this.#idleChecks >= (this.isReady ? ioIdleChecksMax : ioStartChecksMax))
      return this.#end.abort(new Error(`no response for ${this.#idleChecks * ioCheckMs} ms`));
    this.#setStuck(this.#idleChecks >= ioSuspectChecks);
    this.#link.post({ type: 'ping' });
    this.#timer = this.#options.clock.startTimer(ioCheckMs, this, 0);
  }

  #setStuck(isStuck: boolean): void {
    if (isStuck === this.#isStuck) return;
    this.#isStuck = isStuck;
    for (const stream of this.#streams.values()) stream.onStuck(isStuck);
  }

  async #start(): Promise<boolean> {
    const ready = new Promise<void>((resolve) => {
      this.#onReady = resolve;
    });
    try {
      const channel = await SocketChannel.open((path) => this.#startWorker(path), this.#end);
      await Promise.race([ready, this.ended]);
      if (!this.#end.signal.aborted) this.#channel = channel;
    } catch (error) {
      this.#end.abort(error);
    }
    return this.isReady;
  }

  #startWorker(channelPath: string): void {
    this.#end.signal.throwIfAborted();
    const { program, settings } = this.#options;
    const workerData: ThreadData<Types> = { ...this.#memory, channelPath, settings };
    this.#worker = new Worker(program, { workerData, execArgv: [] })
      .on('message', () => this.#link.onWake())
      .on('error', (error) => this.#end.abort(error))
      .on('exit', (code) => this.#end.abort(new Error(`exit with code ${code}`)));
  }

  #openStream(origin: Types['origin']): RemoteStream {
    assert(this.isReady, 'only a thread that is ready receives sockets');
    do this.#lastId = (this.#lastId + 1) | 0;
    while (this.#streams.has(this.#lastId));
    const stream = new RemoteStream(this.#lastId, this.#link);
    this.#streams.set(this.#lastId, stream);
    this.#passedCount = (this.#passedCount + 1) | 0;
    this.#link.post({ type: 'open', stream: this.#lastId, origin });
    return stream;
  }

  #streamOf(id: number): RemoteStream {
    const stream = this.#streams.get(id);
    assert(stream !== undefined, 'a thread sends nothing for a stream that it has closed', id);
    return stream;
  }

  #release(): void {
    this.#channel = null;
    this.#link.close();
    this.#options.clock.cancelTimer(this.#timer);
    // Node closes the sockets of a worker with it.
    void this.#worker?.terminate();
    for (const stream of this.#streams.values()) stream.onSocketClosed();
    this.#streams.clear();
  }
}

/** The program of a thread, and its collaborators in the engine's thread. */
export interface IoThreadOptions<Types extends ProgramTypes> {
  /** A module that creates a `ThreadHost`. */
  readonly program: URL;
  readonly settings: Types['settings'];
  readonly clock: Clock;
  readonly onReport: (report: Types['report']) => void;
}
