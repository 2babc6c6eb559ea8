import type { ClusterEvent, HeldConnections } from '@meerkat/api';
import type {
  Clock,
  EnsembleEvents,
  HoldEndReason,
  HoldReport,
  MemberRole,
  ReplicaEvents,
  RoleDetail,
} from '@meerkat/engine';
import { reasonText } from '../../messages/reason-texts.ts';
import { adminLimits } from '../base/limits.ts';

type Details = Partial<Omit<ClusterEvent, 'kind' | 'timeMs' | 'count'>>;

/** Keeps the last events that matter to an operator. */
export class LastEvents {
  /** Newest first. */
  readonly list: ClusterEvent[] = [];
  /** The leader that this member serves with. */
  leaderId: number | null = null;
  /** The time at which the server started or last lost its leader, ms since 1970. */
  leaderLostMs: number;
  readonly #clock: Clock;
  /** The learners that have joined and are still connected. */
  readonly #learners = new Set<number>();
  /** The monotonic time at which it has last begun to serve. */
  #servingSinceMs = 0;
  /** The epoch in which it has last served; null before the first. */
  #epoch: number | null = null;
  /** The result of a hold that has ended before the role: a leader holds while it hands over. */
  #earlyHold: Pick<Details, 'connections'> = {};

  constructor(clock: Clock) {
    this.#clock = clock;
    this.leaderLostMs = clock.wallMs();
    this.add('started');
  }

  /** Adds an event. A burst becomes one entry, so that it does not displace all others. */
  add(kind: ClusterEvent['kind'], details: Details = {}): void {
    const timeMs = this.#clock.wallMs();
    const event: ClusterEvent = {
      kind,
      timeMs,
      count: 1,
      member: null,
      session: null,
      durationMs: null,
      ...details,
    };
    const earlier = this.list.find(
      (other) => other.kind === kind && timeMs - other.timeMs < burstMs,
    );
    if (earlier !== undefined && event.member === null) {
      this.list.splice(this.list.indexOf(earlier), 1);
      event.count += earlier.count;
      event.durationMs &&= Math.max(event.durationMs, earlier.durationMs ?? 0);
    }
    this.list.unshift(event);
    this.list.splice(adminLimits.lastEventsMax);
  }

  /** Returns a listener that records the events of a replica, and passes all of them on. */
  observe(events: ReplicaEvents): ReplicaEvents {
    return {
      ...events,
      onSlowSync: (durationMs) => {
        this.add('slowSync', { durationMs });
        events.onSlowSync(durationMs);
      },
      onSnapshotFailed: (error) => {
        this.add('snapshotFailed');
        events.onSnapshotFailed(error);
      },
      ...(events.ensemble && { ensemble: this.#observeEnsemble(events.ensemble) }),
    };
  }

  #observeEnsemble(events: EnsembleEvents): EnsembleEvents {
    return {
      ...events,
      onRole: (role, detail) => {
        this.#onRole(role, detail);
        events.onRole(role, detail);
      },
      onEnsembleNotice: (kind, peer, text) => {
        if (peer !== null && peer >= 0) this.#onNotice(kind, peer);
        events.onEnsembleNotice(kind, peer, text);
      },
      onHoldEnded: (report) => {
        this.#onHoldEnded(report);
        events.onHoldEnded?.(report);
      },
      onMembersChanged: (text, version) => {
        if (this.leaderId !== null) this.add('membersChanged');
        events.onMembersChanged(text, version);
      },
    };
  }

  #onRole(role: MemberRole, { leader, epoch, electionMs, syncMs, reason }: RoleDetail): void {
    const handedOver = ['handedOver', 'steppedDown', 'followerPreferred'].includes(
      reason?.code ?? '',
    );
    if (role !== 'looking') {
      // A learner that starts, returns to its leader, or has missed an epoch has seen no election.
      const joined = role !== 'leading' && epoch - 1 !== this.#epoch;
      const isSuccessor =
        reason?.code === 'handedOver' ? reason.successor === leader : role !== 'leading';
      const lost = this.list.find(({ kind }) => kind === 'leaderLost');
      // An epoch has one leader, which leads it without a break.
      if (epoch === this.#epoch && lost?.member === String(leader)) lost.wasAway = true;
      this.#epoch = epoch;
      this.#servingSinceMs = this.#clock.monotonicMs();
      this.add('leaderElected', {
        member: String(leader),
        durationMs: electionMs + syncMs,
        ...(joined ? { joined } : handedOver && isSuccessor && { handedOver }),
      });
    } else {
      this.#learners.clear();
      if (this.leaderId === null) return;
      this.leaderLostMs = this.#clock.wallMs();
      this.add('leaderLost', {
        member: String(this.leaderId),
        handedOver,
        ...(reason && { reason: { code: reason.code, text: reasonText(reason) } }),
        ...this.#earlyHold,
      });
      this.#earlyHold = {};
    }
    this.leaderId = leader;
  }

  /** Adds the fate of the connections to the loss of the leader that has caused the hold. */
  #onHoldEnded({ kept, closed, durationMs }: HoldReport): void {
    const counts = Object.entries(closed) as [HoldEndReason, number][];
    const connections: HeldConnections = {
      kept,
      closed: counts.map(([reason, count]) => ({ reason, count })),
    };
    const beganMs = this.#clock.monotonicMs() - durationMs;
    const lost = this.list.find(({ kind }) => kind === 'leaderLost');
    if (this.leaderId !== null && beganMs > this.#servingSinceMs) this.#earlyHold = { connections };
    else if (lost !== undefined) lost.connections = connections;
  }

  /** A learner that is refused again and again has never joined, and causes no events. */
  #onNotice(kind: string, peer: number): void {
    const details = { member: String(peer) };
    if (kind === 'learner lost' && this.#learners.delete(peer)) this.add('memberLost', details);
    if (kind !== 'synced') return;
    this.#learners.add(peer);
    if (this.leaderId !== null) this.add('memberJoined', details);
  }
}

/** Events of one kind with less time between them are a burst. */
const burstMs = 60_000;
