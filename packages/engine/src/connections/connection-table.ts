import type { Limits } from '../base/limits.ts';
import type { ConnectionId } from '../base/ports.ts';
import type { Session } from '../sessions/session.ts';
import type { WatchTable } from '../watches/watch-table.ts';
import { ClientConnection, ConnectionPhase } from './client-connection.ts';

/**
 * All client connections, by id, by slot and by session. Slots are the small numbers that identify
 * connections in the watch table.
 */
export class ConnectionTable {
  readonly #byId = new Map<ConnectionId, ClientConnection>();
  readonly #bySlot: (ClientConnection | null)[] = [];
  readonly #bySession = new Map<Session, ClientConnection>();
  readonly #freeSlots: number[] = [];
  /** Slots of closed connections that still have watches. */
  readonly #closedSlots: number[] = [];
  readonly #watches: WatchTable;
  readonly #limits: Limits;

  constructor(watches: WatchTable, limits: Limits) {
    this.#watches = watches;
    this.#limits = limits;
  }

  get count(): number {
    return this.#byId.size;
  }

  /** Whether closed connections still have watches. Call `removeWatchesOfClosed`. */
  get hasWatchesOfClosed(): boolean {
    return this.#closedSlots.length > 0;
  }

  all(): IterableIterator<ClientConnection> {
    return this.#byId.values();
  }

  /** Lets `all` begin with the shortest sessions, so that a stop closes their connections first. */
  sortByTimeout(): void {
    const sorted = [...this.all()].sort((a, b) => a.sessionTimeoutMs - b.sessionTimeoutMs);
    this.#byId.clear();
    for (const connection of sorted) this.#byId.set(connection.id, connection);
  }

  get(id: ConnectionId): ClientConnection | undefined {
    return this.#byId.get(id);
  }

  /** Returns the connection of a watcher; null when it is closed. */
  bySlot(slot: number): ClientConnection | null {
    return this.#bySlot[slot] ?? null;
  }

  /** Returns the connection that a session uses. */
  bySession(session: Session): ClientConnection | undefined {
    return this.#bySession.get(session);
  }

  add(options: {
    id: ConnectionId;
    address: string;
    port: number;
    secure: boolean;
    openedMs: number;
  }): ClientConnection {
    const slot = this.#freeSlots.pop() ?? this.#bySlot.length;
    const { frameBytesMax } = this.#limits;
    // With the spread first, V8 adds the other properties on a slow path.
    const connection = new ClientConnection({ slot, frameBytesMax, ...options });
    this.#bySlot[slot] = connection;
    this.#byId.set(connection.id, connection);
    return connection;
  }

  /**
   * Makes a connection the one that its session uses. A session has one connection at a time, and
   * only its password moves it to another one.
   */
  attach(connection: ClientConnection, session: Session): void {
    connection.session = session;
    this.#bySession.set(session, connection);
  }

  /** Removes a closed connection. Its watches are removed later. */
  remove(connection: ClientConnection): void {
    connection.phase = ConnectionPhase.closed;
    this.#byId.delete(connection.id);
    this.#bySlot[connection.slot] = null;
    const { session } = connection;
    if (session !== null && this.#bySession.get(session) === connection) {
      this.#bySession.delete(session);
    }
    this.#closedSlots.push(connection.slot);
  }

  /** Removes watches of closed connections, for about a millisecond. Call it once per turn. */
  removeWatchesOfClosed(): void {
    const { closedConnectionsPerTurn, closedWatchesPerTurn } = this.#limits;
    for (let i = 0; i < closedConnectionsPerTurn; i++) {
      const slot = this.#closedSlots.at(-1);
      if (slot === undefined || !this.#watches.removeWatcher(slot, closedWatchesPerTurn)) return;
      this.#closedSlots.pop();
      this.#freeSlots.push(slot);
    }
  }
}
