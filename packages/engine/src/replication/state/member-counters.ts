import { Summary } from '../../base/summary.ts';
import type { HoldEndReason } from '../../database/replica-events.ts';

/** Counters of a member since the start of the process, for `mntr` (`ServerMetrics.java`). */
export class MemberCounters {
  /** Proposals of this leader: `proposal_count`. */
  proposed = 0;
  /** Commits of this leader, without reconfigurations: `commit_count`. */
  committed = 0;
  /** Snapshots sent to learners: `snap_count`. */
  snapshotsSent = 0;
  /** DIFF and TRUNC packets sent to learners: `diff_count`. */
  differencesSent = 0;
  /** Proposals received from a leader: `learner_proposal_received_count`. */
  proposalsReceived = 0;
  /** Commits received from a leader: `learner_commit_received_count`. */
  commitsReceived = 0;
  /** Revalidations asked by learners: `revalidate_count`. */
  revalidations = 0;
  /**
   * How often this member stepped down because a voter looked for a leader again:
   * `quit_leading_due_to_disloyal_voter`.
   */
  disloyalVoters = 0;
  /** Connections that were kept through an election. */
  connectionsKept = 0;
  /** Connections that were closed in an election, by reason. Not counted without a hold. */
  readonly connectionsNotKept: Record<HoldEndReason, number> = {
    timeout: 0,
    history: 0,
    epoch: 0,
    configuration: 0,
    leader: 0,
    session: 0,
    connecting: 0,
    notServing: 0,
  };
  /** Age of proposals at their arrival, ms: `proposal_latency`. */
  readonly proposalLatency: Summary = new Summary();
  /** Age of transactions when they are applied, ms: `propagation_latency`. */
  readonly propagationLatency: Summary = new Summary();
}
