import {
  type Clock,
  type EnsembleConfig,
  formatQuorumConfig,
  initialLineOf,
  type LearnerType,
  MemberCounters,
  type MemberRole,
  type QuorumConfig,
  votersOf,
} from '@meerkat/engine';
import type { EnsembleMemberView, ServerState, Summary } from './server-view.ts';

/** The state of a learner on the leader. */
export interface LearnerStatus {
  readonly sid: number;
  readonly type: LearnerType;
  readonly isServing: boolean;
  readonly isSynchronising: boolean;
}

/** The state of a member, implemented by the engine's `Member`. */
export interface MemberStatus {
  readonly role: MemberRole;
  /** The server that an observer is connected to, the leader or a follower; null for others. */
  readonly learnerMasterId: number | null;
  readonly epoch: number;
  /** The zxid after which its logs have no gap. */
  readonly unbrokenFrom: number;
  /** Monotonic; 0 unless it leads. */
  readonly leadingSinceMs: number;
  readonly learners: readonly LearnerStatus[];
  /** Lengths of its proposals, bytes. */
  readonly proposalSizes: { readonly last: number; readonly min: number; readonly max: number };
  readonly counters: MemberCounters;
  readonly view: { readonly current: { readonly config: QuorumConfig } };
}

/** The values of four-letter words that only members of an ensemble have. */
export class MemberView implements EnsembleMemberView {
  readonly #member: MemberStatus;
  readonly #ensemble: EnsembleConfig;
  readonly #clock: Clock;
  /** How often the member has started to look for a leader. */
  lookingCount = 0;
  readonly electionTime: TimeSummary = new TimeSummary();
  readonly followerSyncTime: TimeSummary = new TimeSummary();
  readonly observerSyncTime: TimeSummary = new TimeSummary();
  readonly unavailableTime: TimeSummary = new TimeSummary();
  #lookingSinceMs: number | null = null;

  constructor(facts: MemberStatus, ensemble: EnsembleConfig, clock: Clock) {
    this.#member = facts;
    this.#ensemble = ensemble;
    this.#clock = clock;
  }

  /** Updates the metrics of `mntr` after a change of the role. */
  onRole(role: MemberRole, times: { readonly electionMs: number; readonly syncMs: number }): void {
    const nowMs = this.#clock.monotonicMs();
    if (role === 'looking') {
      this.lookingCount += 1;
      this.#lookingSinceMs ??= nowMs;
      return;
    }
    this.electionTime.add(times.electionMs);
    if (role === 'following') this.followerSyncTime.add(times.syncMs);
    if (role === 'observing') this.observerSyncTime.add(times.syncMs);
    if (this.#lookingSinceMs !== null) this.unavailableTime.add(nowMs - this.#lookingSinceMs);
    this.#lookingSinceMs = null;
  }

  /** The value of `Mode:` and `zk_server_state`. */
  get state(): ServerState {
    return states[this.#member.role];
  }

  gauges(): readonly (readonly [string, string | number])[] {
    const { role, learnerMasterId } = this.#member;
    const lines: (readonly [string, string | number])[] = [
      ['peer_state', peerStates[role]],
      ['quorum_size', votersOf(this.#config).length],
      ['current_epoch', this.#member.epoch],
      ['log_unbroken_from', this.#member.unbrokenFrom],
      ...replicationCounters(this.#member.counters, this.lookingCount),
      ...this.#heldConnections(),
    ];
    if (role === 'observing') lines.push(['observer_master_id', learnerMasterId ?? -1]);
    return role === 'leading' ? [...lines, ...this.#leading()] : lines;
  }

  #heldConnections(): readonly (readonly [string, number])[] {
    const { connectionsKept, connectionsNotKept } = this.#member.counters;
    const closed = Object.entries(connectionsNotKept).map(([reason, count]) => {
      const name = reason.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
      return [`meerkat_election_connections_closed_${name}`, count] as const;
    });
    return [['meerkat_election_connections_kept', connectionsKept], ...closed];
  }

  proposalLine(): string {
    if (this.#member.role !== 'leading') return '';
    const { last, min, max } = this.#member.proposalSizes;
    return `Proposal sizes last/min/max: ${last}/${min}/${max}\n`;
  }

  /** Durations of elections and synchronisations, and the ages of transactions. */
  summaries(): readonly (readonly [string, Summary])[] {
    return replicationSummaries(this.#member.counters, this);
  }

  configuration(): string {
    const { myId, initLimitTicks, syncLimitTicks } = this.#ensemble;
    const own = this.#config.members.get(myId) ?? initialLineOf(this.#ensemble);
    const addresses = own?.addresses ?? [];
    return [
      `serverId=${myId}`,
      `initLimit=${initLimitTicks}`,
      `syncLimit=${syncLimitTicks}`,
      'electionAlg=3',
      `electionPort=${addresses.map(({ electionPort }) => electionPort).join('|')}`,
      `quorumPort=${addresses.map(({ quorumPort }) => quorumPort).join('|')}`,
      `peerType=${own?.type === 'observer' ? 1 : 0}`,
      'membership: ',
      formatQuorumConfig(this.#config),
    ].join('\n');
  }

  get #config(): QuorumConfig {
    return this.#member.view.current.config;
  }

  #leading(): readonly (readonly [string, string | number])[] {
    const { learners, leadingSinceMs, proposalSizes } = this.#member;
    const serving = learners.filter(({ isServing }) => isServing);
    const voters = new Set(votersOf(this.#config));
    const followers = serving.filter(({ type }) => type === 'participant');
    return [
      ['learners', learners.length],
      // The name before ZooKeeper 3.6, for older monitoring.
      ['followers', learners.length],
      ['synced_followers', followers.length],
      ['synced_non_voting_followers', followers.filter(({ sid }) => !voters.has(sid)).length],
      ['synced_observers', serving.length - followers.length],
      ['pending_syncs', learners.filter(({ isSynchronising }) => isSynchronising).length],
      ['leader_uptime', Math.floor(this.#clock.monotonicMs() - leadingSinceMs)],
      ['last_proposal_size', proposalSizes.last],
      ['min_proposal_size', proposalSizes.min],
      ['max_proposal_size', proposalSizes.max],
    ];
  }
}

/** Counters that a Java server has in every role. Those of a standalone server stay 0. */
export function replicationCounters(
  counters: MemberCounters = new MemberCounters(),
  lookingCount = 0,
): readonly (readonly [string, number])[] {
  return [
    ['looking_count', lookingCount],
    ['proposal_count', counters.proposed],
    ['commit_count', counters.committed],
    ['snap_count', counters.snapshotsSent],
    ['diff_count', counters.differencesSent],
    ['learner_proposal_received_count', counters.proposalsReceived],
    ['learner_commit_received_count', counters.commitsReceived],
    ['revalidate_count', counters.revalidations],
    ['quit_leading_due_to_disloyal_voter', counters.disloyalVoters],
  ];
}

/** Summaries that a Java server has in every role. Those of a standalone server stay empty. */
export function replicationSummaries(
  counters: MemberCounters = new MemberCounters(),
  member?: MemberView,
): readonly (readonly [string, Summary])[] {
  const empty = new TimeSummary();
  return [
    ['election_time', member?.electionTime ?? empty],
    ['follower_sync_time', member?.followerSyncTime ?? empty],
    ['observer_sync_time', member?.observerSyncTime ?? empty],
    ['unavailable_time', member?.unavailableTime ?? empty],
    ['proposal_latency', counters.proposalLatency],
    ['propagation_latency', counters.propagationLatency],
  ];
}

/** Count, sum, minimum and maximum of durations, ms. */
class TimeSummary implements Summary {
  count = 0;
  sum = 0;
  min = 0;
  max = 0;

  add(valueMs: number): void {
    const value = Math.round(valueMs);
    this.min = this.count === 0 ? value : Math.min(this.min, value);
    this.max = Math.max(this.max, value);
    this.sum += value;
    this.count += 1;
  }
}

/** Java's names. A member that looks for a leader does not answer the words that would show it. */
const states: Readonly<Record<MemberRole, ServerState>> = {
  looking: 'read-only',
  leading: 'leader',
  following: 'follower',
  observing: 'observer',
};

/** The texts of Java's `getDetailedPeerState`. */
const peerStates: Readonly<Record<MemberRole, string>> = {
  looking: 'looking',
  leading: 'leading - broadcast',
  following: 'following - broadcast',
  observing: 'observing - broadcast',
};
