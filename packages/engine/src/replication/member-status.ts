import type { MemberRole } from '../database/replica-events.ts';
import type { QuorumView } from '../quorum/quorum-view.ts';
import { Leader } from './leader/leader.ts';
import { Learner } from './learner/learner.ts';
import { type LearnerHandler, LearnerStage } from './learner-master/learner-handler.ts';
import type { MemberContext } from './state/member-context.ts';
import type { MemberCounters } from './state/member-counters.ts';

/** `member.ts` has the table of these states. */
export type OpenState =
  /** `nextLeader` was designated by the former leader; null when an election decides. */
  | { readonly kind: 'settling'; readonly nextLeader: number | null }
  | { readonly kind: 'pausing'; readonly timer: number; readonly voteCount: number }
  | { readonly kind: 'electing'; readonly sinceMs: number }
  | ({ readonly kind: 'joining'; readonly electionMs: number } & InRole)
  | ({ readonly kind: 'serving'; readonly name: Exclude<MemberRole, 'looking'> } & InRole);

/** A closed member still reports its last state. */
export type MemberState = OpenState | { readonly kind: 'closed'; readonly last: OpenState };

interface InRole {
  readonly role: Leader | Learner;
  readonly leaderId: number;
  readonly sinceMs: number;
}

/** A learner, for monitoring. */
export interface LearnerState
  extends Readonly<Pick<LearnerHandler, 'sid' | 'address' | 'type' | 'ackTime' | 'pingTime'>> {
  readonly isServing: boolean;
  readonly isSynchronising: boolean;
}

/** The part of a member that monitoring reads, without a state of its own. */
export abstract class MemberStatus {
  abstract readonly context: MemberContext;
  protected abstract get openState(): OpenState;

  /** The current role. Clients are served in every role but `looking`. */
  get role(): MemberRole {
    return this.openState.kind === 'serving' ? this.openState.name : 'looking';
  }

  /** The id of the leader; null when there is none. */
  get leaderId(): number | null {
    return 'role' in this.openState ? this.openState.leaderId : null;
  }

  /** The role that joins or serves; null between two roles. */
  protected get running(): Leader | Learner | null {
    return 'role' in this.openState ? this.openState.role : null;
  }

  /** Whether another member takes inquiries, as all with claims do; null until it has voted. */
  takesInquiries(sid: number): boolean | null {
    const { runs } = this.context.voters.get(sid);
    return runs && runs !== 'zookeeper';
  }

  /** The configurations that count for quorums. */
  get view(): QuorumView {
    return this.context.view;
  }

  /** The counters of all roles. */
  get counters(): MemberCounters {
    return this.context.counters;
  }

  /** The phase of ZAB (`QuorumPeer.ZabState`). */
  get phase(): 'election' | 'discovery' | 'synchronization' | 'broadcast' {
    const { running } = this;
    if (running === null) return 'election';
    if (this.role !== 'looking') return 'broadcast';
    return running.isDiscovering ? 'discovery' : 'synchronization';
  }

  /** The final id of this member's history; null while it has none. */
  get historyId(): string | null {
    const { id, isFinal } = this.context.trust.claim;
    return isFinal ? id : null;
  }

  /** Why the files of this or other members keep it from serving; null when they do not. */
  get waitText(): string | null {
    if (this.role !== 'looking') return null;
    return this.context.trust.waitText(this.phase === 'synchronization');
  }

  /**
   * Whether this member has applied a reconfiguration that only its next leader can put in force.
   */
  get isConfigBehind(): boolean {
    return this.role === 'looking' && this.context.isConfigBehind;
  }

  /** The zxid after which the logs have no gap. */
  get unbrokenFrom(): number {
    return this.context.storage.history.recorder.chain.startZxid;
  }

  /** The epoch of the leader, or the last one that this member took part in. */
  get epoch(): number {
    return this.running?.epoch ?? this.context.epochs.currentEpoch;
  }

  /** Monotonic time at which this member began to lead, ms; 0 in other roles. */
  get leadingSinceMs(): number {
    const state = this.openState;
    return state.kind === 'serving' && state.name === 'leading' ? state.sinceMs : 0;
  }

  /**
   * Size of this leader's last, smallest and largest proposal, bytes; -1 before the first and in
   * other roles.
   */
  get proposalSizes(): { readonly last: number; readonly min: number; readonly max: number } {
    return this.leader?.broadcast.proposalSizes ?? noSizes;
  }

  /** The learners of this leader. */
  get learners(): readonly LearnerState[] {
    return (this.leader?.master.learners ?? []).map(learnerStateOf);
  }

  /** The times for which this leader waits for a quorum and its own log; null in other roles. */
  get ackTimes(): Leader['ackTimes'] | null {
    return this.leader?.ackTimes ?? null;
  }

  /** The observers that receive transactions from this leader or follower. */
  get observers(): readonly LearnerHandler[] {
    const links = this.learner?.observerMaster?.master.learners ?? this.leader?.master.learners;
    return (links ?? []).filter((link) => link.type === 'observer' && link.isForwarding);
  }

  /** The running role, if it is that of the leader. */
  protected get leader(): Leader | null {
    return this.running instanceof Leader ? this.running : null;
  }

  protected get learner(): Learner | null {
    return this.running instanceof Learner ? this.running : null;
  }
}

function learnerStateOf(handler: LearnerHandler): LearnerState {
  const { sid, address, type, ackTime, pingTime, stage } = handler;
  const isServing = stage === LearnerStage.serving;
  const isSynchronising = handler.isStreaming || stage < LearnerStage.serving;
  return { sid, address, type, ackTime, pingTime, isServing, isSynchronising };
}

const noSizes = { last: -1, min: -1, max: -1 } as const;
