import { addAbortListener, removeAbortListener } from '../base/abort-listeners.ts';
import { badArgument, oneOf } from '../base/arguments.ts';
import { NoNodeError } from '../base/errors.ts';
import type { Zxid } from '../base/ids.ts';
import { sessionEndedError } from '../base/session-ended.ts';
import { type ConnectionState, isConnected, isFinal } from '../base/states.ts';
import type { WatchEvent, Watcher } from '../base/watch-events.ts';
import type { PersistentWatchMode } from '../operations/watching.ts';
import type {
  AddWatchOptions,
  RemoveWatchesOptions,
  WatchOptions,
} from '../requests/call-options.ts';
import type { RequestOptions } from '../requests/request.ts';
import { isUnanswered, untimed } from '../requests/retry.ts';

/**
 * The mode of a stream of watch events:
 *
 * - `persistent`: every change of the znode and of the list of its children (servers from 3.6 on).
 * - `persistentRecursive`: every change of the znode and of all znodes below it (servers from 3.6
 *   on).
 * - `data`: creation, change and deletion of the znode. `children`: changes of the list of its
 *   children. Both work with every server. They use one-shot watches, which the stream sets again
 *   before it delivers an event, so several changes in quick succession may arrive as one event.
 *
 * Servers before 3.9 store one mode per path and connection. With them, do not use `persistent` and
 * `persistentRecursive` on the same path in one client.
 */
export type WatchStreamMode = PersistentWatchMode | 'data' | 'children';

/** A change that a server has reported. */
export interface WatchChange {
  readonly type: 'nodeCreated' | 'nodeDeleted' | 'nodeDataChanged' | 'nodeChildrenChanged';
  /** The changed znode. */
  readonly path: string;
  /**
   * The transaction that caused the change; -1n when the server does not send it, as in
   * `WatchEvent.zxid`.
   */
  readonly zxid: Zxid;
}

/** Changes may have been missed: read the watched znodes again. */
export interface WatchGap {
  readonly type: 'gap';
  /** The watched path. */
  readonly path: string;
  /**
   * `reconnected`: the connection was lost, and the server has not sent the events of that time
   * (ZooKeeper never does). `lagged`: more than `lagMax` events were waiting for the reader, and
   * were dropped.
   */
  readonly reason: 'reconnected' | 'lagged';
}

/** An item of a stream of watch events. */
export type WatchStreamEvent = WatchChange | WatchGap;

/** Options of `ZooKeeper.watch`. */
export interface WatchStreamOptions extends RequestOptions {
  /** Default `persistentRecursive`. */
  readonly mode?: WatchStreamMode;
  /**
   * Events buffered for a slow reader; beyond that one gap replaces all of them. Default: option
   * `watchLagMax` of the client.
   */
  readonly lagMax?: number;
}

/** The client of a stream. */
export interface WatchSource {
  readonly state: ConnectionState;
  /** Whether the client sets watches again after a reconnect. */
  readonly rearmsWatches: boolean;
  addWatch(path: string, watcher: Watcher, options?: AddWatchOptions): Promise<void>;
  exists(path: string, options?: WatchOptions): Promise<unknown>;
  getChildren(path: string, options?: WatchOptions): Promise<unknown>;
  removeWatches(path: string, options?: RemoveWatchesOptions): Promise<void>;
  connected(): Promise<void>;
  onState(listener: (state: ConnectionState) => void): () => void;
}

interface GapSource {
  onGap(listener: () => void): () => void;
}

/**
 * The events of one watch, for `for await`. `ZooKeeper.watch` creates it.
 *
 * The stream ends when it is closed (`break`, `return`, `close`, `await using`), when its signal
 * aborts, when the client is closed, or when `removeWatches` removes its watch. It fails when the
 * session expires or the watch cannot be set again.
 *
 * After a reconnect, Meerkat replays the events that a persistent watch has missed, and the stream
 * delivers each of them once. Without a replay it delivers a `gap`, and also when the client leaves
 * a read-only member, whose changes may be rolled back. Events of ZooKeeper before 3.9 have no
 * zxid: after a move from such a member to Meerkat, those since the last reply or ping come again.
 */
export class WatchStream implements AsyncIterableIterator<WatchStreamEvent>, AsyncDisposable {
  /** The watched path. */
  readonly path: string;
  readonly mode: WatchStreamMode;
  readonly #source: WatchSource;
  readonly #lagMax: number;
  readonly #signal: AbortSignal | undefined;
  #events: WatchStreamEvent[] = [];
  #readers: Reader[] = [];
  #result: { error: Error | null } | null = null;
  #closing: Promise<void> | null = null;
  #isDisconnected = false;
  readonly #subscriptions: (() => void)[] = [];

  constructor(source: WatchSource, path: string, options: WatchStreamOptions, lagMax: number) {
    this.#source = source;
    this.path = path;
    this.mode = options.mode ?? 'persistentRecursive';
    this.#lagMax = options.lagMax ?? lagMax;
    this.#signal = options.signal;
  }

  /** Sets the watch. Called once, by `ZooKeeper.watch`. */
  async start(gaps: GapSource, options: RequestOptions): Promise<this> {
    this.#subscriptions.push(this.#source.onState((state) => this.#onState(state)));
    if (!isOneShot(this.mode))
      this.#subscriptions.push(gaps.onGap(() => this.#pushGap('reconnected')));
    try {
      await this.#setWatch(options);
    } catch (error) {
      this.#finish(null);
      throw error;
    }
    addAbortListener(this.#signal, this.#onAbort);
    if (this.#signal?.aborted === true) this.#onAbort();
    return this;
  }

  /** Number of events that wait for the reader. */
  get waiting(): number {
    return this.#events.length;
  }

  /**
   * Waits for the next event.
   *
   * @throws SessionExpiredError | AuthFailedError when the session has ended; ZooKeeperError when
   * the watch cannot be set again
   */
  next(): Promise<IteratorResult<WatchStreamEvent, undefined>> {
    const event = this.#events.shift();
    if (event !== undefined) return Promise.resolve({ done: false, value: event });
    if (this.#result === null) {
      return new Promise((resolve, reject) => {
        this.#readers.push({ resolve, reject });
      });
    }
    const { error } = this.#result;
    this.#result = { error: null };
    return error === null ? Promise.resolve(done) : Promise.reject(error);
  }

  /** Closes the stream. */
  async return(): Promise<IteratorResult<WatchStreamEvent, undefined>> {
    await this.close();
    return done;
  }

  /**
   * Closes the stream, drops the waiting events, and resolves when the watch is removed. Never
   * fails.
   */
  close(): Promise<void> {
    this.#closing ??= this.#removeWatch();
    this.#finish(null);
    this.#events = [];
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  readonly #onAbort = (): void => void this.close();

  readonly #onEvent = (event: WatchEvent): void => {
    if (this.#result !== null || event.type === 'sessionEnded') return;
    switch (event.type) {
      case 'dataWatchRemoved':
      case 'childWatchRemoved':
      case 'persistentWatchRemoved':
        this.#finish(null);
        return;
      default:
    }
    // A child watch on a missing znode starts with an exists watch, which also reports changes of
    // the data.
    if (this.mode === 'children' && event.type === 'nodeDataChanged') return;
    // Set the watch again before the event is delivered: the reader then reads with the watch in
    // place.
    if (isOneShot(this.mode)) void this.#resetWatch(false);
    const { type, path, zxid } = event;
    this.#push({ type, path, zxid });
  };

  #onState(state: ConnectionState): void {
    if (this.#result !== null) return;
    if (state.status === 'closed') this.#finish(null);
    else if (isFinal(state)) this.#finish(sessionEndedError(state, 'watch', this.path));
    else if (!isConnected(state)) this.#isDisconnected = true;
    else if (this.#isDisconnected) this.#onReconnected();
  }

  #onReconnected(): void {
    this.#isDisconnected = false;
    if (!this.#source.rearmsWatches) void this.#resetWatch(true);
  }

  /**
   * Sets the watch again, also after further lost connections. Adds a gap if events may have been
   * missed.
   */
  async #resetWatch(hasMissed: boolean): Promise<void> {
    let missed = hasMissed;
    while (this.#result === null) {
      try {
        await this.#setWatch(untimed);
        if (missed) this.#pushGap('reconnected');
        if (this.#closing !== null) await this.#removeWatch();
        return;
      } catch (error) {
        if (!isUnanswered(error)) {
          this.#finish(error as Error);
          return;
        }
      }
      missed = true;
      // Fails only when the session has ended, which #onState handles.
      await this.#source.connected().catch(() => {});
    }
  }

  async #setWatch(options: RequestOptions): Promise<void> {
    const { path, mode } = this;
    const reading = { ...options, watch: this.#onEvent };
    if (mode === 'data') await this.#source.exists(path, reading);
    else if (mode === 'children') await this.#setChildWatch(reading);
    else await this.#source.addWatch(path, this.#onEvent, { ...options, mode });
  }

  /** Watches the list of children, or the creation of the znode if it does not exist. */
  async #setChildWatch(reading: WatchOptions): Promise<void> {
    for (;;) {
      try {
        await this.#source.getChildren(this.path, reading);
        return;
      } catch (error) {
        if (!(error instanceof NoNodeError)) throw error;
      }
      if ((await this.#source.exists(this.path, reading)) === null) return;
    }
  }

  async #removeWatch(): Promise<void> {
    for (const type of watchTypesByMode[this.mode]) {
      const options = { type, watcher: this.#onEvent, local: true };
      // Fails when the watch has fired or was removed, or the connection is lost: then there is
      // none to remove.
      await this.#source.removeWatches(this.path, options).catch(() => {});
    }
  }

  #pushGap(reason: WatchGap['reason']): void {
    if (this.#events.at(-1)?.type !== 'gap') this.#push({ type: 'gap', path: this.path, reason });
  }

  #push(event: WatchStreamEvent): void {
    if (this.#result !== null) return;
    const reader = this.#readers.shift();
    if (reader !== undefined) {
      reader.resolve({ done: false, value: event });
      return;
    }
    if (this.#events.length < this.#lagMax) this.#events.push(event);
    else this.#events = [{ type: 'gap', path: this.path, reason: 'lagged' }];
  }

  #finish(error: Error | null): void {
    if (this.#result !== null) return;
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    removeAbortListener(this.#signal, this.#onAbort);
    const [first, ...others] = this.#readers;
    this.#readers = [];
    this.#result = { error: first === undefined ? error : null };
    if (error === null) first?.resolve(done);
    else first?.reject(error);
    for (const reader of others) reader.resolve(done);
  }
}

/**
 * Checks the options of a stream before its watch is set.
 *
 * @throws BadArgumentsError when the mode is unknown or `lagMax` is not a positive whole number
 */
export function validateWatchStream(path: string, options: WatchStreamOptions): void {
  const { mode = 'persistentRecursive', lagMax = 1 } = options;
  if (!Object.hasOwn(watchTypesByMode, mode))
    throw badArgument(`watch ${path}`, 'mode', mode, oneOf(watchTypesByMode), path);
  if (!Number.isSafeInteger(lagMax) || lagMax < 1)
    throw badArgument(`watch ${path}`, 'lagMax', lagMax, 'a whole number from 1', path);
}

interface Reader {
  readonly resolve: (result: IteratorResult<WatchStreamEvent, undefined>) => void;
  readonly reject: (reason: unknown) => void;
}

const done: IteratorResult<WatchStreamEvent, undefined> = { done: true, value: undefined };

/** The types of watches that a stream of each mode sets. */
const watchTypesByMode = {
  data: ['data'],
  children: ['children', 'data'],
  persistent: ['persistent'],
  persistentRecursive: ['persistentRecursive'],
} as const;

function isOneShot(mode: WatchStreamMode): boolean {
  return mode === 'data' || mode === 'children';
}
