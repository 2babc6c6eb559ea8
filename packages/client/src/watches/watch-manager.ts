import {
  accessNoticeType,
  ErrorCode,
  type JuteReader,
  replayedWatchesZxid,
  SpecialXid,
} from '@meerkat/protocol';
import { ProtocolError } from '../base/errors.ts';
import type { Dispatcher } from '../base/listeners.ts';
import { toClientPath } from '../base/paths.ts';
import {
  eventTypes,
  type WatchEventType,
  type Watcher,
  type WatchKind,
} from '../base/watch-events.ts';
import { setWatches, setWatches2 } from '../operations/watching.ts';
import type { HookRunner } from '../requests/hooks.ts';
import { noTarget, type PendingRequest, Request } from '../requests/request.ts';
import type { RequestQueue } from '../requests/request-queue.ts';
import { AccessNotices } from './access-notices.ts';
import { EventPosition } from './event-position.ts';
import { WatchRegistry } from './watch-registry.ts';

/**
 * Delivers watch events to the watchers of one session, and sets the watches again after a
 * reconnect.
 */
export class WatchManager {
  readonly registry: WatchRegistry = new WatchRegistry();
  readonly accessNotices: AccessNotices;
  readonly #chroot: string;
  readonly #dispatcher: Dispatcher;
  readonly #hooks: HookRunner | null;
  readonly #position = new EventPosition();
  readonly #gapListeners = new Set<() => void>();
  /** The zxid of the newest reply at which the server had all one-shot watches. */
  #oneShotZxid = 0;
  #unansweredRearms = 0;
  /** Whether this connection has brought the events that the persistent watches had missed. */
  #isReplayed = false;
  #isReadOnly = false;
  /**
   * Whether a replay from the position brings exactly the missed events. That is not so after a
   * read-only server, whose last changes may be rolled back, nor after an event without a zxid.
   */
  #isPositionExact = true;

  constructor(chroot: string, dispatcher: Dispatcher, hooks: HookRunner | null) {
    this.accessNotices = new AccessNotices(chroot, dispatcher);
    this.#chroot = chroot;
    this.#dispatcher = dispatcher;
    this.#hooks = hooks;
  }

  /** The transaction of the newest event since there are persistent watches. */
  get newestZxid(): number {
    return this.#position.newestZxid;
  }

  /** Keeps other watchers from removing the watch of a request until that has settled. */
  expect(request: PendingRequest): void {
    const { operation, serverPath, onSettled } = request;
    const kind = operation.watchKind;
    if (kind === undefined || request.isSettled) return;
    this.registry.countPending(kind, serverPath, 1);
    request.onSettled = (error) => {
      onSettled?.(error);
      this.registry.countPending(kind, serverPath, -1);
    };
  }

  /** Adds the watch of a successful request. @param code of the reply */
  register(request: PendingRequest, code: number): void {
    const { operation, watcher, serverPath } = request;
    if (watcher === null || operation.watchKind === undefined) return;
    this.registry.add(code === ErrorCode.ok ? operation.watchKind : 'exist', serverPath, watcher);
  }

  /**
   * Handles a notification of the server.
   *
   * @throws JuteError when the record is malformed
   */
  onEvent(reader: JuteReader, zxid: number): void {
    const code = reader.readInt();
    reader.readInt();
    const serverPath = reader.readString();
    if (code === accessNoticeType) return this.accessNotices.onNotice(serverPath);
    const type = eventTypes.get(code);
    // An unknown type cannot match any watch.
    if (type === undefined) return;
    if (zxid > 0 && this.registry.hasPersistent) {
      this.onProgress(zxid - 1);
      if (!this.#position.admit(zxid, type, serverPath)) return;
    }
    // After a replay, an event without a zxid repeats a change for the sake of one-shot watches.
    // Otherwise such an event may be any event of ZooKeeper before 3.9.
    if (zxid < 0 && !this.#isReplayed) this.#isPositionExact = false;
    const watchers = this.registry.match(type, serverPath, zxid < 0 && this.#isReplayed);
    const path = toClientPath(this.#chroot, serverPath);
    this.#hooks?.onWatchEvent({ type, path, watchers: watchers.size });
    this.#dispatch(watchers, type, serverPath, BigInt(zxid));
  }

  /**
   * Removes watches and sends their watchers a `…WatchRemoved` event (`ClientCnxn.finishPacket`).
   */
  remove(kinds: readonly WatchKind[], serverPath: string, watcher: Watcher | null): void {
    for (const { type, ofKinds } of removalEvents) {
      const selected = ofKinds.filter((kind) => kinds.includes(kind));
      this.#dispatch(this.registry.remove(selected, serverPath, watcher), type, serverPath, -1n);
    }
  }

  /** Removes all watches and sends their watchers the event `sessionEnded`. */
  onSessionEnded(): void {
    for (const [serverPath, watchers] of this.registry.removeAll()) {
      this.#dispatch(watchers, 'sessionEnded', serverPath, -1n);
    }
  }

  /**
   * Sets all watches again on a new connection (`ClientCnxn.primeConnection`). Persistent watches
   * go first and in requests of their own, because they continue from another zxid.
   */
  rearm(queue: RequestQueue, bytesMax: number, isReadOnly: boolean): void {
    this.#isReadOnly = isReadOnly;
    this.#unansweredRearms = 0;
    this.#isReplayed = false;
    this.#position.rewind();
    const persistent = [...this.registry.batches(bytesMax, ['persistent', 'persistentRecursive'])];
    const oneShot = this.registry.batches(bytesMax, ['data', 'exist', 'child']);
    // The replays of several requests would overlap, and come out of order.
    const canReplay = this.#isPositionExact && persistent.length === 1;
    // No server replays from -1, so the streams get a gap.
    for (const [operation, batches, lastZxid] of [
      [setWatches2, persistent, canReplay ? this.#position.completeZxid : -1],
      [setWatches, oneShot, this.#oneShotZxid],
    ] as const) {
      for (const paths of batches) {
        const request = new Request(operation, noTarget, { lastZxid, paths }, null);
        // It fails only with the connection, and the next connection sends it again.
        request.promise.catch(() => {});
        queue.submitSpecial(SpecialXid.setWatches, request);
        this.#unansweredRearms++;
      }
    }
  }

  /**
   * Notes a reply. Once all watches are set, the events up to its zxid have preceded it.
   *
   * @throws ProtocolError when the server has not set all watches again. The next connection asks
   * for them from the same zxids, so no event is lost.
   */
  onReply({ xid, operation }: PendingRequest, zxid: number, code: number): void {
    if (xid === SpecialXid.setWatches) {
      if (code !== ErrorCode.ok) {
        throw new ProtocolError(
          `Cannot set the watches again: the server has answered with error ${code}. Check its memory and its limits for watches`,
        );
      }
      this.#unansweredRearms--;
    }
    if (operation === setWatches2) {
      this.#isReplayed = zxid === replayedWatchesZxid;
      if (!this.#isReplayed) this.#dispatcher.dispatch(this.#gapListeners, undefined);
    }
    if (zxid > 0 && this.#unansweredRearms === 0) this.#oneShotZxid = zxid;
    this.onProgress(zxid);
  }

  /** Notes that the server has passed `zxid`, so that a client that only listens stays in reach. */
  onProgress(zxid: number): void {
    if (zxid <= 0 || this.#unansweredRearms !== 0) return;
    this.#position.advance(zxid);
    this.#isPositionExact = !this.#isReadOnly;
  }

  /**
   * Calls `listener` whenever persistent watches were set again without their missed events, until
   * the returned function is called.
   */
  onGap(listener: () => void): () => void {
    this.#gapListeners.add(listener);
    return () => void this.#gapListeners.delete(listener);
  }

  #dispatch(watchers: Set<Watcher>, type: WatchEventType, serverPath: string, zxid: bigint): void {
    const path = toClientPath(this.#chroot, serverPath);
    this.#dispatcher.dispatch(watchers, { type, path, zxid });
  }
}

const removalEvents = [
  { type: 'dataWatchRemoved', ofKinds: ['data', 'exist'] },
  { type: 'childWatchRemoved', ofKinds: ['child'] },
  { type: 'persistentWatchRemoved', ofKinds: ['persistent', 'persistentRecursive'] },
] as const satisfies readonly { type: WatchEventType; ofKinds: readonly WatchKind[] }[];
