/**
 * All that replication does to the clients of its member. A role hands its route for writes to
 * `serve` or `lead`, and knows nothing of connections. Between two roles, the connections are held
 * (`election-hold.ts`), closed, or read-only (`read-only-mode.ts`).
 */
import type { Summary } from '../../base/summary.ts';
import type { ReplySink } from '../../connections/reply-sink.ts';
import type { TouchedSessions } from '../../connections/touched-sessions.ts';
import type { ClientIntake } from '../../requests/client-intake.ts';
import type { LeaderDuties } from '../../requests/leader-duties.ts';
import type { HeldRoute } from '../../requests/writes/held-route.ts';
import type { WriteRoute } from '../../requests/writes/write-route.ts';
import type { Session } from '../../sessions/session.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { timeIn } from '../../transactions/transaction-bytes.ts';
import { ElectionHold, type HoldContext } from './election-hold.ts';
import { ReadOnlyMode } from './read-only-mode.ts';
import { dependsOnLeader, SessionLease } from './session-lease.ts';

type Context = HoldContext & { readonly state: ReplicaState };
export type ClientParts = { readonly intake: ClientIntake; readonly duties: LeaderDuties };

export class ClientService {
  /** Answers a client when its transaction is applied. */
  readonly replies: ReplySink;
  /** The sessions that were active since the last report to the leader. */
  readonly touchedSessions: TouchedSessions;
  readonly lease: SessionLease;
  readonly readOnly: ReadOnlyMode;
  /** Whether the leader of the present role logs the moves of sessions, which a hold needs. */
  areMovesLogged = false;
  readonly #context: Context;
  readonly #intake: ClientIntake;
  readonly #duties: LeaderDuties;
  readonly #hold: ElectionHold;

  constructor(context: Context, { intake, duties }: ClientParts) {
    this.#context = context;
    this.#duties = duties;
    this.#intake = this.replies = intake;
    this.touchedSessions = intake.touchedSessions;
    this.lease = new SessionLease(context, intake);
    this.#hold = new ElectionHold(context, intake, this);
    this.readOnly = new ReadOnlyMode(context, intake, duties, this.#hold);
  }

  get isServing(): boolean {
    return this.#intake.isServing;
  }

  get isReadOnly(): boolean {
    return this.#intake.isReadOnly;
  }

  /** Applies transactions while connections are held; null at other times. */
  get heldRoute(): HeldRoute | null {
    return this.#hold.route;
  }

  /** Accepts clients, and passes their writes to `route`. */
  serve(route: WriteRoute): void {
    this.#context.state.outstanding.clear();
    this.#intake.usePipeline(route);
    this.#intake.isServing = true;
  }

  /** Serves as the leader, which also expires the sessions and containers of the ensemble. */
  lead(route: WriteRoute): void {
    this.serve(route);
    this.#intake.isServing = this.#context.ensemble.leaderServes;
    this.#duties.start();
  }

  stopLeading(): void {
    this.#duties.stop();
    // The next leader may lack a closeSession. One that it has removes its session anyway.
    for (const session of this.#context.state.sessions.all()) session.closing = false;
  }

  /** Stops serving. Holds the connections for which that is safe, and closes the others. */
  hold(): void {
    this.#duties.stop();
    this.#hold.begin();
  }

  /** Continues with the held connections. `master` gives this member its transactions. */
  resume(epoch: number, hasLease: boolean, master: 'self' | 'leader' | 'follower'): void {
    const { localSessionsEnabled } = this.#context.ensemble;
    if (master !== 'self' && localSessionsEnabled) this.#duties.startForLocalSessions();
    this.#hold.onServing(epoch, hasLease, master === 'follower');
  }

  /** Closes the held connections, because the tree that they have seen is replaced. */
  closeHeld(): void {
    this.#hold.abandon('history');
  }

  /** Closes all connections without their pending replies, which may show a wrong tree. */
  drop(): void {
    this.#intake.dropClients();
  }

  /** Closes the connections whose sessions the leader may have ended. */
  closeDependent(reason: string): void {
    for (const connection of Array.from(this.#intake.connections.all())) {
      if (dependsOnLeader(connection)) this.#intake.close(connection, reason);
    }
  }

  /** Records that a client has returned to another member, and closes its older connection here. */
  onMovedAway(session: Session): void {
    this.#intake.onSessionEnding(session.idHi, session.idLo);
    this.#context.state.passwords.onReturned(session);
  }

  /** Reads the clock once for the replies to the transactions that are applied next. */
  beginCommit(): void {
    this.#intake.beginCommit();
  }

  /**
   * Adds the age of the transaction at `start` to a summary. Leaves out the history that a learner
   * copies and, like Java, negative ages, which come from different clocks.
   */
  countAge(summary: Summary, bytes: Uint8Array, start: number): void {
    const ageMs = this.#intake.clock.wallMs - timeIn(bytes, start);
    if (ageMs >= 0 && this.#intake.isServing) summary.add(ageMs);
  }

  get hasPendingWrites(): boolean {
    return this.#intake.isServing && this.#intake.hasPendingWrites;
  }

  sendReplies(): void {
    if (this.#intake.isServing) this.#intake.replies.flush();
  }

  close(): void {
    this.lease.end();
    this.#hold.abandon('notServing');
    this.readOnly.stop();
  }
}
