/**
 * The sessions that were active at a learner since its last report to the leader
 * (`LearnerSessionTracker.snapshot`), including those of observers behind this member. Reports each
 * session once.
 */
import type { Session } from '../sessions/session.ts';
import type { SessionTable } from '../sessions/session-table.ts';
import { type ClientConnection, ConnectionPhase } from './client-connection.ts';

export class TouchedSessions {
  readonly #sessions: SessionTable;
  /** Sessions of this member's clients, with `wasTouched`. */
  #own: Session[] = [];
  /** Sessions of observers, and those whose handshakes have waited. */
  readonly #others = new Set<Session>();
  readonly #opening = new Map<ClientConnection, Session>();

  constructor(sessions: SessionTable) {
    this.#sessions = sessions;
  }

  /** Adds a session of this member's clients. The caller has set `wasTouched`. */
  addOwn(session: Session): void {
    this.#own.push(session);
  }

  /** Adds a session to each report until its requests may run: its client is waiting. */
  addOpening(connection: ClientConnection, session: Session): void {
    this.#opening.set(connection, session);
  }

  /** Adds a session that was active at an observer behind this member. */
  touch(sessionHi: number, sessionLo: number, timeoutMs?: number): void {
    const session = this.#sessions.get(sessionHi, sessionLo);
    if (session === undefined || session.isLocal) return;
    session.connectionTimeoutMs = timeoutMs ?? session.connectionTimeoutMs;
    session.wasTouched = false;
    this.#others.add(session);
  }

  /**
   * Removes sessions and passes them to `visit`, each with the timeout of its connection.
   *
   * @param countMax number of sessions; the next call continues with the others
   */
  take(
    countMax: number,
    visit: (report: Pick<Session, 'idHi' | 'idLo' | 'timeoutMs'>) => void,
  ): void {
    const take = ({ idHi, idLo, connectionTimeoutMs }: Session): void =>
      visit({ idHi, idLo, timeoutMs: connectionTimeoutMs });
    let left = countMax;
    if (left === 0) return;
    for (const [connection, session] of this.#opening) {
      if (connection.phase !== ConnectionPhase.closed) this.#others.add(session);
      if (connection.phase !== ConnectionPhase.establishing) this.#opening.delete(connection);
    }
    for (const session of this.#others) {
      if (left-- === 0) return;
      this.#others.delete(session);
      take(session);
    }
    const own = this.#own;
    let next = 0;
    for (; next < own.length && left > 0; next++) {
      const session = own[next] as Session;
      if (!session.wasTouched) continue;
      session.wasTouched = false;
      if (session.isLocal) continue;
      take(session);
      left--;
    }
    this.#own = own.slice(next);
  }

  /** Removes all sessions. */
  clear(): void {
    this.#others.clear();
    this.#opening.clear();
    this.#own = [];
  }
}
