import { restoredWatchLimits } from '../base/limits.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { DispatchHost } from './dispatch-host.ts';
import { watchesFullText } from './reads/request-text.ts';

/**
 * Closes the connections whose setWatches exceeds a limit. Clients ignore an error in its reply,
 * and would wait for events forever.
 *
 * A client may send its watches in several requests, and asks the next member only for the changes
 * after the last reply. So a connection first gets the missed events of its remaining lists, and no
 * further reply.
 */
export class RefusedWatches {
  readonly #state: ReplicaState;
  readonly #host: DispatchHost;
  readonly #closing = new Map<ClientConnection, { untilMs: number; detail: string }>();

  constructor(state: ReplicaState, host: DispatchHost) {
    this.#state = state;
    this.#host = host;
  }

  /** Removes the watches of a connection, after the refused list or a later one. */
  add(connection: ClientConnection): void {
    const detail =
      this.#closing.get(connection)?.detail ??
      `not all of its watches fit after a reconnect, and it keeps its locks while it tries again: ${watchesFullText(this.#state, connection)}`;
    const untilMs = this.#host.clock.nowMs + restoredWatchLimits.nextListMs;
    this.#closing.set(connection, { untilMs, detail });
    connection.hasRefusedWatches = true;
    this.#state.watches.removeWatcher(connection.slot);
  }

  closeOverdue(nowMs: number): void {
    for (const [connection, { untilMs, detail }] of this.#closing) {
      if (nowMs < untilMs) continue;
      this.#closing.delete(connection);
      if (connection.phase !== ConnectionPhase.closed) {
        this.#host.refuse(connection, 'watches-full', detail);
      }
    }
  }
}
