import type { Client, Disconnection } from '@meerkat/api';
import {
  CloseXid,
  type ClosingSide,
  type ClosingTransaction,
  type ObservedClient,
  type Session,
  type SessionObserver,
  type TimerListener,
} from '@meerkat/engine';
import { formatLong } from '@meerkat/protocol';
import type { AdminContext } from '../access/admin-context.ts';
import { adminLimits } from '../base/limits.ts';
import type { SessionClient, SessionEnd } from '../channel/notices.ts';
import { servingLearners } from '../sampling/member-figures.ts';
import {
  clientOf,
  decidesExpiry,
  isClient,
  learnerIdOf,
  ownMemberId,
  silentMsOf,
  unknownClient,
} from './session-facts.ts';

/**
 * Collects evidence about each session while it is open, and makes a record of it at its end. The
 * records go to the admin thread in batches. An operator acts on them, so they claim only what this
 * member has seen.
 */
export class SessionRecorder implements SessionObserver, TimerListener {
  /** The number of ended sessions by cause. */
  readonly endedCounts = { client: 0, timeout: 0, operator: 0 };
  /** The monotonic time from which on it has evidence. */
  readonly startedMs: number;
  readonly #context: AdminContext;
  readonly #evidence = new WeakMap<Session, Evidence>();
  readonly #listeners = new Set<(end: SessionEnd) => void>();
  readonly #clients = new Map<Session, SessionClient>();
  readonly #ended: SessionEnd[] = [];
  #isTimerStarted = false;

  /** Becomes the observer of the replica's sessions. */
  constructor(context: AdminContext) {
    this.#context = context;
    this.startedMs = context.clock.monotonicMs();
    context.replica.state.sessions.observer = this;
  }

  /** Adds a listener for the end of every session. Returns a function that removes it. */
  onEnded(listener: (end: SessionEnd) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Returns the client of a session's latest connection to this member. */
  clientOf(session: Session): Client {
    return this.#evidence.get(session)?.client ?? unknownClient;
  }

  /** Notes the name of the operator that is about to close a session. */
  setOperator(session: Session, operator: string): void {
    this.#note(session, { operator });
  }

  /** See `SessionObserver`. */
  onClient(session: Session, connection: ObservedClient): void {
    const client = clientOf(this.#context.replica, connection);
    const { authIds } = connection;
    const blockedAs = this.#blockOf({ client, authIds });
    const isBlockedAttempt = blockedAs !== null && connection.hasCreatedSession === true;
    this.#note(session, { client, authIds, blockedAs, isBlockedAttempt, disconnection: null });
    const id = formatLong(session.idHi, session.idLo);
    this.#clients.set(session, { id, timeMs: this.#context.clock.wallMs(), ...client });
    this.#scheduleFlush();
  }

  /** See `SessionObserver`. */
  onDisconnected(session: Session, side: ClosingSide, reason: string | null): void {
    const { replica, clock } = this.#context;
    // A client can leave during a hold, and a hold can fail when the member serves again.
    const isElection = side === 'member' && (!replica.isServing || replica.intake.isHolding);
    const by = isElection ? 'election' : side;
    const shortReason = reason?.slice(0, adminLimits.closeReasonLengthMax) ?? null;
    this.#note(session, {
      disconnection: { atMs: clock.wallMs(), by, reason: shortReason },
      blockedAs: this.#blockOf(this.#evidence.get(session) ?? noEvidence),
    });
  }

  /** See `SessionObserver`. */
  onExpired(session: Session): void {
    this.#note(session, { hasExpired: true });
  }

  /** See `SessionObserver`. */
  onEnding(session: Session, xid: number, transaction: ClosingTransaction | null): void {
    const { replica, clock } = this.#context;
    const { client, disconnection, operator, blockedAs } =
      this.#evidence.get(session) ?? noEvidence;
    const endedBy = this.#causeOf(session, xid);
    const memberId = this.#lastMemberId(session, client);
    // A connection from before a move to another member explains nothing.
    const hasMoved = learnerIdOf(session) !== null;
    const end: SessionEnd = {
      id: formatLong(session.idHi, session.idLo),
      ...client,
      state: 'ended',
      memberId,
      timeoutMs: session.timeoutMs,
      endedAtMs: transaction?.timeMs ?? clock.wallMs(),
      endedBy,
      zxid: transaction === null ? null : `0x${transaction.zxid.toString(16)}`,
      operator: endedBy === 'operator' ? operator : null,
      wasConnected: replica.intake.connections.bySession(session) !== undefined,
      disconnection: hasMoved ? null : disconnection,
      ...(endedBy === 'timeout' ? this.#silenceOf(session) : { silentMs: null, stalledMs: null }),
      ...(endedBy === 'timeout' && this.#leaderViewOf(session, memberId)),
      ...(endedBy !== 'client' && !hasMoved && blockedAs !== null && { blockedAs }),
      ...this.#ephemeralsOf(session),
    };
    for (const listener of this.#listeners) listener(end);
    this.endedCounts[endedBy]++;
    if (this.#mayBeBlockedAttempt(session, end)) return;
    this.#ended.push(end);
    this.#scheduleFlush();
  }

  /** Sends the collected records. */
  flush(): void {
    if (this.#clients.size + this.#ended.length === 0) return;
    this.#context.notify('sessionEvents', {
      clients: [...this.#clients.values()],
      ended: this.#ended.splice(0),
    });
    this.#clients.clear();
  }

  onTimer(): void {
    this.#isTimerStarted = false;
    this.flush();
  }

  #scheduleFlush(): void {
    if (this.#clients.size + this.#ended.length >= adminLimits.sessionPartMax) return this.flush();
    if (!this.#isTimerStarted) this.#context.clock.startTimer(adminLimits.sessionEventsMs, this, 0);
    this.#isTimerStarted = true;
  }

  #note(session: Session, facts: Partial<Evidence>): void {
    this.#evidence.set(session, { ...(this.#evidence.get(session) ?? noEvidence), ...facts });
  }

  /**
   * The attempts of a blocked client get no record, because they would displace all others. A
   * member without evidence cannot tell them from a session that an operator has closed. So it
   * leaves such an end to the members that know the client or the operator.
   */
  #mayBeBlockedAttempt(session: Session, { endedBy, ephemerals, operator }: SessionEnd): boolean {
    if (endedBy !== 'operator' || ephemerals > 0 || operator !== null) return false;
    return this.#evidence.get(session)?.isBlockedAttempt ?? true;
  }

  /** node-zookeeper-client counts from 0, so its first request has the cxid of an expiry. */
  #causeOf(session: Session, xid: number): SessionEnd['endedBy'] {
    if (xid === CloseXid.operator) return 'operator';
    if (xid !== CloseXid.expired) return 'client';
    const { replica } = this.#context;
    if (this.#evidence.get(session)?.hasExpired === true) return 'timeout';
    if (decidesExpiry(replica, session)) return 'client';
    const connection = replica.intake.connections.bySession(session);
    const isFirstRequest = connection?.pendingWrites === 1 && connection.stats.lastXid === 0;
    return isFirstRequest ? 'client' : 'timeout';
  }

  #silenceOf(session: Session): Pick<SessionEnd, 'silentMs' | 'stalledMs'> {
    const { replica, clock, monitor } = this.#context;
    const nowMs = clock.monotonicMs();
    const silentMs = silentMsOf(replica, session, nowMs);
    const sinceMs = nowMs - Math.max(session.timeoutMs, silentMs ?? 0);
    if (sinceMs < this.startedMs) return { silentMs, stalledMs: null };
    return { silentMs, stalledMs: Math.round(monitor.stalls.between(sinceMs, nowMs).totalMs) };
  }

  /** Only the leader knows which learner had a session last, and whether that one still answers. */
  #leaderViewOf(
    session: Session,
    memberId: string | null,
  ): Pick<SessionEnd, 'ownerId' | 'wasMemberAway'> {
    const { replica, clock } = this.#context;
    if (replica.member?.role !== 'leading') return {};
    // A client pings after a third of its timeout. A learner that has owed an answer for that long
    // has passed on no ping, although the leader keeps its link until syncLimit.
    const answering = servingLearners(replica).filter(
      ({ pingTime }) => pingTime.stuckMs(clock.monotonicMs()) < session.connectionTimeoutMs / 3,
    );
    const present = new Set([replica.config.serverId, ...answering.map(({ sid }) => sid)]);
    const away = [...replica.member.view.current.config.members].filter(([id]) => !present.has(id));
    const ownerId = learnerIdOf(session);
    // An observer that seems to be away may follow through a follower, with its sessions.
    const isDoubtful = ([id, { type }]: (typeof away)[number]): boolean =>
      type === 'observer' && String(id) !== ownerId;
    const isAway = away.some((each) => String(each[0]) === memberId && !isDoubtful(each));
    return {
      ...(ownerId !== null && !away.some(isDoubtful) && { ownerId }),
      ...(isAway && { wasMemberAway: true }),
    };
  }

  /** Returns the client of the rule that blocks a connection now; null if none does. */
  #blockOf({ client, authIds }: Pick<Evidence, 'client' | 'authIds'>): string | null {
    const { inForce, stored } = this.#context.replica.state.rules;
    if (inForce.of(authIds)?.isBlocked !== true) return null;
    const nowMs = this.#context.clock.wallMs();
    const rule = stored.rules.find(
      (each) =>
        each.kind === 'block' &&
        (each.untilMs ?? Infinity) > nowMs &&
        isClient(each.client, client),
    );
    return rule?.client ?? null;
  }

  /** The first byte of a session's id is the last byte of the member that has opened it. */
  #lastMemberId(session: Session, client: Client): string | null {
    const { replica } = this.#context;
    const wasHere = client.address !== null || replica.member === null;
    const byte = session.idHi >>> 24;
    const members = [...(replica.member?.view.current.config.members.keys() ?? [])];
    const opener = members.find((id) => id % 256 === byte) ?? byte;
    return learnerIdOf(session) ?? (wasHere ? ownMemberId(replica) : String(opener));
  }

  #ephemeralsOf({ idHi, idLo }: Session): Pick<SessionEnd, 'ephemerals' | 'paths'> {
    const { ephemerals, znodes } = this.#context.replica.state.tree;
    const nodes = ephemerals.of(idHi, idLo);
    const paths: string[] = [];
    let bytesLeft: number = adminLimits.endedPathBytesMax;
    for (const node of nodes) {
      bytesLeft -= znodes.pathLength(node);
      if (bytesLeft < 0 || paths.length === adminLimits.endedPathsMax) break;
      paths.push(znodes.pathOf(node));
    }
    return { ephemerals: nodes.length, paths };
  }
}

interface Evidence {
  readonly client: Client;
  readonly authIds: ObservedClient['authIds'];
  readonly disconnection: Disconnection | null;
  /** The client of the rule that has blocked its last connection to this member. */
  readonly blockedAs: string | null;
  /** Whether the connection that has created it was blocked from the start, or by its sign-in. */
  readonly isBlockedAttempt: boolean;
  /** Whether this member has found it expired. */
  readonly hasExpired: boolean;
  readonly operator: string | null;
}

const noEvidence: Evidence = {
  client: unknownClient,
  authIds: [],
  disconnection: null,
  blockedAs: null,
  isBlockedAttempt: false,
  hasExpired: false,
  operator: null,
};
