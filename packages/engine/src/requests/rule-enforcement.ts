import { utf8 } from '@meerkat/protocol';
import { ruleLimits } from '../base/limits.ts';
import type { Clock } from '../base/ports.ts';
import { type ClientConnection, ConnectionPhase } from '../connections/client-connection.ts';
import type { ConnectionTable } from '../connections/connection-table.ts';
import type { FairService } from '../connections/fair-service.ts';
import type { ClientRules } from '../rules/client-rules.ts';
import type { RuleSet } from '../rules/rule-set.ts';
import type { Session } from '../sessions/session.ts';
import { CloseXid } from '../sessions/session-observer.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';

/** Services of `ClientIntake` that `RuleEnforcement` uses. */
interface EnforcementHost {
  readonly fairService: FairService;
  readonly connections: ConnectionTable;
  readonly watchEvents: { onAccessChanged(connection: ClientConnection): void };
  readonly sasl: { isRunning(connection: ClientConnection): boolean };
  refuse(connection: ClientConnection, kind: string, detail: string): void;
  closeSession(session: Session, xid: number): void;
}

/** Services of the replica for work that a timer starts. */
interface TimerHost {
  readonly clock: Clock;
  endTurn(): void;
}

/**
 * Keeps the `rules` of each connection current, and closes the connections of blocked clients. Each
 * member does so for its own clients, whichever program leads.
 *
 * A block ends a session when its client comes back with it. That client has seen its connection
 * close, so it no longer counts on the locks that others get now. A client that stays away loses
 * its session by the timeout.
 */
export class RuleEnforcement {
  readonly #state: ReplicaState;
  readonly #host: EnforcementHost;
  readonly #timers: TimerHost;
  #applied: RuleSet;
  /** Whether a superuser may be known only after the handshake. */
  readonly #hasLateSuperusers: boolean;

  constructor(state: ReplicaState, host: EnforcementHost, timers: TimerHost) {
    this.#timers = timers;
    this.#state = state;
    this.#host = host;
    this.#applied = state.rules.inForce;
    this.#hasLateSuperusers = [...state.schemes].some(
      ([name, { superusers = [] }]) => name !== 'x509' && superusers.length > 0,
    );
  }

  /** Applies a changed table to all connections. Call it after transactions were applied. */
  refresh(wallMs: number): void {
    const { rules } = this.#state;
    rules.refresh(wallMs);
    if (rules.inForce === this.#applied) return;
    const hasSameReservations = rules.inForce.reservations.equals(this.#applied.reservations);
    this.#applied = rules.inForce;
    for (const connection of Array.from(this.#host.connections.all())) {
      const before = connection.rules;
      if (this.#update(connection)) this.#host.refuse(connection, 'blocked', detail);
      else if (readsTheSame(before, connection.rules, hasSameReservations)) continue;
      else if (this.#missesEvents(connection, before)) {
        this.#host.refuse(connection, 'hidden-watches', hiddenWatchesDetail);
      } else this.#host.watchEvents.onAccessChanged(connection);
    }
  }

  /**
   * Applies the rules to a new connection. Some blocked ones stay for their handshake, which may
   * name a session to end. And a superuser with a password can come from a blocked address.
   */
  onOpened(connection: ClientConnection): void {
    if (!this.#update(connection)) return;
    if (this.#applied.of(connection.authIds)?.admitsSignIn(connection.openedMs) === true) return;
    this.#host.refuse(connection, 'blocked', detail);
  }

  /** Whether a connection may have a new session. Closes a blocked one that cannot sign in. */
  admitsNewSession(connection: ClientConnection): boolean {
    if (connection.rules?.isBlocked !== true || this.#hasLateSuperusers) return true;
    this.#host.refuse(connection, 'blocked', detail);
    return false;
  }

  /** Ends the session that a blocked client has resumed, unless it signs in as a superuser. */
  onResumed(connection: ClientConnection): void {
    if (connection.rules?.isBlocked !== true) return;
    if (!this.#hasLateSuperusers) return this.reject(connection);
    // Timers run before the sockets are read. With two, a stall of this member costs no sign-in.
    const afterHalf = (onTimer: () => void): void =>
      void this.#timers.clock.startTimer(ruleLimits.signInMs / 2, { onTimer }, 0);
    afterHalf(() => afterHalf(() => this.#rejectIfIdle(connection)));
  }

  /** Applies the rules to a connection that may have gained an identity. */
  onSignedIn(connection: ClientConnection): void {
    if (this.#update(connection)) return this.reject(connection);
    this.#host.watchEvents.onAccessChanged(connection);
    // Like the handshake, so that new connections do not get around a limit.
    this.#host.fairService.chargeRules(connection, 1, 0);
  }

  /**
   * Closes a connection that is known to be blocked only after its handshake, and ends its session.
   * Otherwise each attempt would extend the session, and keep its locks.
   */
  reject(connection: ClientConnection): void {
    const { session, hasCreatedSession } = connection;
    this.#host.refuse(connection, 'blocked', detail);
    if (session === null) return;
    this.#host.closeSession(session, hasCreatedSession ? CloseXid.refused : CloseXid.operator);
  }

  /** A connection that has sent something is rejected or admitted when that runs. */
  #rejectIfIdle(connection: ClientConnection): void {
    const { phase, rules, backlog, deferredCount } = connection;
    if (phase === ConnectionPhase.closed || rules?.isBlocked !== true) return;
    if ((backlog?.length ?? 0) + deferredCount > 0 || this.#host.sasl.isRunning(connection)) return;
    this.reject(connection);
    this.#timers.endTurn();
  }

  /**
   * Whether a change of the rules has hidden or revealed a path that a connection watches. Events
   * of hidden paths are dropped, and a client finds out only by connecting again. The answer
   * depends on paths alone, so it does not show whether a hidden znode has changed.
   */
  #missesEvents(connection: ClientConnection, before: ClientRules | null): boolean {
    const { rules, slot, awaitsHiddenZnode } = connection;
    if (awaitsHiddenZnode) return true;
    for (const table of ['data', 'children'] as const) {
      for (const path of this.#state.watches.table(table).pathsOf(slot)) {
        const bytes = utf8(path);
        if (accessTo(bytes, before) !== accessTo(bytes, rules)) return true;
      }
    }
    return false;
  }

  /** Returns whether the connection is blocked. */
  #update(connection: ClientConnection): boolean {
    connection.rules = this.#applied.of(connection.authIds);
    return connection.rules?.isBlocked === true;
  }
}

function readsTheSame(
  before: ClientRules | null,
  after: ClientRules | null,
  hasSameReservations: boolean,
): boolean {
  if (before === null && after === null) return true;
  return hasSameReservations && (before?.readable ?? '') === (after?.readable ?? '');
}

function accessTo(path: Uint8Array, rules: ClientRules | null): 'read' | 'see' | 'none' {
  if (rules === null || rules.mayRead(path, 0, path.length)) return 'read';
  return rules.maySee(path, 0, path.length) ? 'see' : 'none';
}

const detail = 'a rule blocks the client: see meerkat rules';
const hiddenWatchesDetail = 'a confine rule has changed, so it has to set its watches again';
