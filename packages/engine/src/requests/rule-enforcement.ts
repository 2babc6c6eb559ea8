import { utf8 } from '@meerkat/protocol';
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
 * A block ends a session when its client comes back with it, and the answer to that handshake is
 * the expiry. A client that may still sign in as a superuser has to be let in first, so it learns
 * of the end at its next handshake. A client that stays away loses its session by the timeout.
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
      if (this.#update(connection)) this.refuse(connection);
      else if (readsTheSame(before, connection.rules, hasSameReservations)) continue;
      else if (this.#missesEvents(connection, before)) {
        this.#host.refuse(connection, 'hidden-watches', hiddenWatchesDetail);
      } else this.#host.watchEvents.onAccessChanged(connection);
    }
  }

  /** Whether only the owner of a session can have a password that resumes it. */
  get arePasswordsSecret(): boolean {
    const { isPublic, isChanging, formerSecret } = this.#state.passwords.state;
    return !isPublic && !(isChanging && formerSecret === null);
  }

  /**
   * Applies the rules to a new connection. Some blocked ones stay for their handshake, which may
   * name a session to end. And a superuser with a password can come from a blocked address.
   */
  onOpened(connection: ClientConnection): void {
    if (!this.#update(connection)) return;
    const rules = this.#applied.of(connection.authIds);
    const needsHandshake = this.#hasLateSuperusers || this.arePasswordsSecret;
    if (needsHandshake && rules?.admitsSignIn(connection.openedMs) === true) return;
    this.refuse(connection);
  }

  /** Whether a connection is blocked, and no sign-in can change that. It never gets a session. */
  isShutOut(connection: ClientConnection): boolean {
    return connection.rules?.isBlocked === true && !this.#hasLateSuperusers;
  }

  /** Closes a blocked connection. */
  refuse(connection: ClientConnection): void {
    this.#host.refuse(connection, 'blocked', detail);
  }

  /** Ends the session whose password a connection that is shut out has shown. */
  endSessionOf(connection: ClientConnection, session: Session): void {
    const { observer } = this.#state.sessions;
    observer?.onClient(session, connection);
    observer?.onDisconnected(session, 'member', detail);
    this.#host.closeSession(session, CloseXid.operator);
  }

  /** Ends the session that a blocked client has resumed, unless it signs in as a superuser. */
  onResumed(connection: ClientConnection): void {
    if (connection.rules?.isBlocked !== true) return;
    // After a stall of this member, due timers run before the sockets are read. The wait has two
    // halves, so that a sign-in that has arrived during the stall is read between them.
    const afterHalf = (onTimer: () => void): void =>
      void this.#timers.clock.startTimer(signInMs / 2, { onTimer }, 0);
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
    const { session } = connection;
    this.refuse(connection);
    if (session !== null) this.#host.closeSession(session, CloseXid.operator);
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

/**
 * Time in which a superuser that resumes its session from a blocked address has to begin its
 * sign-in, ms. Go's client signs in only after the answer to its handshake, so this has to cover a
 * round trip between continents.
 */
const signInMs = 1000;

const detail = 'a rule blocks the client: see meerkat rules';
const hiddenWatchesDetail = 'a confine rule has changed, so it has to set its watches again';
