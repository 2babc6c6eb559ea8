/**
 * Passes the leadership to a follower, without an election. The leader stops proposing, and
 * waits until a follower owes no acknowledgement and has answered a new PING, and names it to all
 * learners, who then join it as after a reconfiguration. The successor checks the histories of its
 * quorum like any leader, so a wrong choice only causes an election.
 */

import { assert } from '@meerkat/protocol';
import { type Notification, PeerState } from '../../election/index.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import { BoundedWait } from '../liveness/bounded-wait.ts';
import type { Needs } from '../state/needs.ts';

type Context = Needs<'recent' | 'epochs'>;

/** Why a member cannot hand its leadership over. */
export type HandoverRefusal =
  /** The member does not lead, or is about to end. */
  | 'notLeader'
  /** A reconfiguration is pending. */
  | 'membersChanging'
  /** A follower runs ZooKeeper. */
  | 'olderFollower'
  /** The remaining voters are no quorum. */
  | 'noQuorum'
  /** The wanted member, or any member, is no voter that follows. */
  | 'noSuccessor';

export class Handover {
  /** The member that the learners were told; null before. */
  successor: number | null = null;
  readonly #context: Context;
  readonly #master: LearnerMaster;
  readonly #wanted: number | null;
  readonly #isStaying: boolean;
  readonly wait: BoundedWait = new BoundedWait();
  #doesSuccessorServe = false;

  /**
   * @param wanted null for the follower that has all proposals first
   * @param isStaying whether this member will follow, or stops
   */
  constructor(context: Context, master: LearnerMaster, wanted: number | null, isStaying: boolean) {
    this.#context = context;
    this.#master = master;
    this.#wanted = wanted;
    this.#isStaying = isStaying;
  }

  /** Why there can be no handover now; null when there can. */
  get refusal(): HandoverRefusal | null {
    const { view, ensemble } = this.#context;
    const followers = this.#followers();
    if (view.lastSeen !== null) return 'membersChanging';
    if (followers.some(({ addition }) => addition === null)) return 'olderFollower';
    if (this.#candidates().length === 0) return 'noSuccessor';
    const voters = followers.map(({ sid }) => sid).concat(this.#isStaying ? ensemble.myId : []);
    return view.isQuorum(voters) ? null : 'noQuorum';
  }

  /**
   * Takes the next step. Returns false when there is no successor, after `handoverMsMax`, or when
   * the successor has left this leader. One that does not stay keeps its clients until the
   * successor serves, so that they find a member that takes them.
   */
  mustWait(): boolean {
    const { limits, recent } = this.#context;
    if (this.#doesSuccessorServe || !this.wait.continues(this.#context, limits.handoverMsMax))
      return false;
    if (this.successor !== null) {
      return !this.#isStaying || this.#followers().some(({ sid }) => sid === this.successor);
    }
    if (this.refusal !== null) return false;
    const ready = this.#candidates().find(
      ({ contact: { pings }, owedAfterZxid }) =>
        pings.answered === pings.asked && owedAfterZxid >= recent.newestZxid,
    );
    if (ready !== undefined) this.#announce(ready.sid);
    return true;
  }

  /** Notices that the successor serves: its vote then has a new epoch. */
  onVote(sid: number, { state, peerEpoch }: Notification): void {
    const isServing = state === PeerState.leading && peerEpoch > this.#context.epochs.currentEpoch;
    if (sid === this.successor && isServing) this.#doesSuccessorServe = true;
  }

  /** A member that was removed may still follow, and does not count. */
  #followers(): LearnerHandler[] {
    const { view } = this.#context;
    return this.#master.learners.filter(({ isFollowing, sid }) => isFollowing && view.isVoter(sid));
  }

  /**
   * Returns the possible successors. As in elections, they have a weight. A follower that keeps up
   * rules out those with a lower priority.
   */
  #candidates(): LearnerHandler[] {
    const { view, clock, limits } = this.#context;
    const all = this.#followers().filter(
      ({ sid }) => (this.#wanted ?? sid) === sid && view.current.weightOf(sid) > 0,
    );
    const priorityOf = ({ addition }: LearnerHandler): number => addition?.priority ?? 0;
    const lateMs = clock.monotonicMs() - limits.handoverMsMax / 2;
    const prompt = all.filter(({ contact }) => contact.unansweredMs > lateMs);
    const highest = Math.max(0, ...prompt.map(priorityOf));
    return all.filter((link) => priorityOf(link) >= highest);
  }

  #announce(successor: number): void {
    assert(this.successor === null, 'a leader names one successor', successor);
    this.successor = successor;
    for (const link of this.#master.learners) {
      if (link.stage !== LearnerStage.serving || link.addition === null) continue;
      link.sendAway(successor);
    }
  }
}
