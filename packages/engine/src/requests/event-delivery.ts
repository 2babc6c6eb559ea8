import { type Acl, accessNoticeType, EventType, Perms } from '@meerkat/protocol';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { frameLengthBytes } from '../connections/client-request.ts';
import type { ConnectionTable } from '../connections/connection-table.ts';
import { writeNotification } from '../connections/notification.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { ChangedPath, EventSink } from '../transactions/watch-trigger.ts';
import type { DispatchHost } from './dispatch-host.ts';
import { mayLearnOfAcl, mayLearnPath } from './reads/recursive-events.ts';

/**
 * Delivers watch events and access notices to connections, and charges them to the client that has
 * caused them. A notice shows only what its client could find out by reading, and nothing is kept.
 */
export class EventDelivery implements EventSink {
  readonly #state: ReplicaState;
  readonly #host: DispatchHost;
  readonly #connections: ConnectionTable;
  /** The last transaction with events. */
  #zxid = -1;
  /** Number of its events. */
  #count = 0;

  constructor(state: ReplicaState, host: DispatchHost, connections: ConnectionTable) {
    this.#state = state;
    this.#host = host;
    this.#connections = connections;
  }

  /** See `EventSink`: sends a watch event, if the client may read the znode and learn its path. */
  deliver(
    watcher: number,
    type: EventType,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: number,
    acl: readonly Acl[],
    isFromAncestor: boolean,
  ): void {
    this.#count = zxid === this.#zxid ? this.#count + 1 : 1;
    this.#zxid = zxid;
    const connection = this.#connections.bySlot(watcher);
    if (connection === null || connection.phase !== ConnectionPhase.open) return;
    if (connection.rules?.mayNotify(type, bytes, start, end) === false) return;
    const state = this.#state;
    const mayRead = state.permissions.isPermitted(acl, Perms.read, connection.authIds);
    const isOfExistence = type === EventType.nodeCreated || type === EventType.nodeDeleted;
    if (!mayRead && !(isOfExistence && connection.wantsAccessNotices)) return;
    // For an event, ZooKeeper asks only the znode's own ACL, and its clients may rely on that.
    const mayBeHidden = isFromAncestor && (!mayRead || state.config.access.isolatesUsers);
    if (mayBeHidden && !mayLearnPath(state, connection, type, bytes, start, end, acl)) return;
    if (mayRead) this.#send(connection, type, bytes, start, end, zxid);
    else this.#send(connection, accessNoticeType, bytes, start, end, -1);
  }

  /** See `EventSink`. Only a watcher that gains or loses the permission to read gets a notice. */
  onAclChanged(change: ChangedPath, before: readonly Acl[], after: readonly Acl[]): void {
    const { bytes, path, zxid } = change;
    const { permissions, watches } = this.#state;
    const watchers = watches.watchersAround(bytes, path.start, path.end);
    this.#count = watchers.length;
    this.#zxid = zxid;
    for (const watcher of watchers) {
      const connection = this.#connections.bySlot(watcher);
      if (connection === null || !getsNotices(connection)) continue;
      const couldRead = permissions.isPermitted(before, Perms.read, connection.authIds);
      if (couldRead === permissions.isPermitted(after, Perms.read, connection.authIds)) continue;
      if (mayLearnOfAcl(this.#state, connection, bytes, path.start, path.end))
        this.#send(connection, accessNoticeType, bytes, path.start, path.end, -1);
    }
  }

  /** Tells a connection that its identities or its rules have changed. */
  onAccessChanged(connection: ClientConnection): void {
    if (getsNotices(connection)) this.#send(connection, accessNoticeType, anyPath, 0, 0, -1);
  }

  /** See `EventSink`. */
  disconnect(watcher: number): void {
    const connection = this.#connections.bySlot(watcher);
    const detail = `one transaction fires more than ${this.#state.limits.transactionEventsMax} watches`;
    if (connection !== null) this.#host.refuse(connection, 'too-many-events', detail);
  }

  /** Charges the events of the transaction that was applied last. */
  chargeWriter(writer: ClientConnection): void {
    if (this.#zxid !== this.#state.lastProcessedZxid) return;
    this.#host.fairService.charge(writer, this.#count);
  }

  #send(
    connection: ClientConnection,
    type: EventType | typeof accessNoticeType,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: number,
  ): void {
    const writer = this.#host.replies.outbox(connection);
    const before = writer.length;
    writeNotification(writer, type, bytes, start, end, zxid);
    this.#host.counters.watchBytes += writer.length - before - frameLengthBytes;
    this.#host.replies.framesSent++;
    connection.stats.sent++;
    this.#host.replies.collected(end - start);
  }
}

const anyPath = new Uint8Array(0);

function getsNotices({ wantsAccessNotices, phase }: ClientConnection): boolean {
  return wantsAccessNotices && phase === ConnectionPhase.open;
}
