import { EventType } from '@meerkat/protocol';
import type { Zxid } from './ids.ts';

/** The type of a watch event. */
export type WatchEventType =
  | 'nodeCreated'
  | 'nodeDeleted'
  | 'nodeDataChanged'
  | 'nodeChildrenChanged'
  | 'dataWatchRemoved'
  | 'childWatchRemoved'
  | 'persistentWatchRemoved'
  | 'sessionEnded';

/** An event that a watcher receives. */
export interface WatchEvent {
  /**
   * The `…WatchRemoved` types follow from `removeWatches` of the same client. `sessionEnded` is the
   * last event of a watcher: the session expired, was closed, or failed to authenticate.
   */
  readonly type: WatchEventType;
  /** The changed znode; for `sessionEnded` the watched path. */
  readonly path: string;
  /**
   * The transaction that caused the event; -1n when the server does not send it (ZooKeeper before
   * 3.9, and events that one-shot watches missed while disconnected).
   */
  readonly zxid: Zxid;
}

/**
 * Receives watch events. A function that is registered twice on a path is called once. It runs in
 * the `AsyncLocalStorage` context of `connect`, unless you wrap it in `AsyncResource.bind`.
 */
export type Watcher = (event: WatchEvent) => void;

/** The kinds of watches, with the names of `setWatches2`. */
export type WatchKind = 'data' | 'exist' | 'child' | 'persistent' | 'persistentRecursive';

/** The paths of a `setWatches2` request by kind of watch. */
export type WatchPaths = Readonly<Record<WatchKind, readonly string[]>>;

/** The event types by their code in the protocol. */
export const eventTypes: ReadonlyMap<number, WatchEventType> = new Map<number, WatchEventType>([
  [EventType.nodeCreated, 'nodeCreated'],
  [EventType.nodeDeleted, 'nodeDeleted'],
  [EventType.nodeDataChanged, 'nodeDataChanged'],
  [EventType.nodeChildrenChanged, 'nodeChildrenChanged'],
]);
