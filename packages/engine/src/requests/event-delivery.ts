import { type Acl, type EventType, Perms } from '@meerkat/protocol';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import { frameLengthBytes } from '../connections/client-request.ts';
import type { ConnectionTable } from '../connections/connection-table.ts';
import { writeNotification } from '../connections/notification.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { EventSink } from '../transactions/watch-trigger.ts';
import type { DispatchHost } from './dispatch-host.ts';
import { mayLearnPath } from './reads/recursive-events.ts';

/** Delivers watch events to connections, and charges them to the client that has caused them. */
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
    if (!this.#state.permissions.isPermitted(acl, Perms.read, connection.authIds)) return;
    if (connection.rules?.mayNotify(type, bytes, start, end) === false) return;
    // ZooKeeper asks only the znode's own ACL, and its clients may rely on that.
    const mayBeHidden = isFromAncestor && this.#state.config.access.isolatesUsers;
    if (mayBeHidden && !mayLearnPath(this.#state, connection, type, bytes, start, end, acl)) return;
    const writer = this.#host.replies.outbox(connection);
    const before = writer.length;
    writeNotification(writer, type, bytes, start, end, zxid);
    this.#host.counters.watchBytes += writer.length - before - frameLengthBytes;
    this.#host.replies.framesSent++;
    connection.stats.sent++;
    this.#host.replies.collected(end - start);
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
}
