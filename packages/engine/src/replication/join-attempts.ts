import { votersOf } from '../quorum/quorum-config.ts';
import { Learner } from './learner/learner.ts';
import { ObserverMasterChoice } from './learner/observer-master-choice.ts';
import type { MemberContext } from './state/member-context.ts';

/** Decides how long a member pauses before the next election, and where its learner joins. */
export class JoinAttempts {
  readonly #context: MemberContext;
  readonly #masters: ObserverMasterChoice;
  /** The follower that the last learner has observed through; null for the leader. */
  masterId: number | null = null;

  constructor(context: MemberContext) {
    this.#context = context;
    this.#masters = new ObserverMasterChoice(context.random);
  }

  /** Returns the learner of the next attempt. An observer may join through a follower. */
  newLearner(leader: number, isObserver: boolean, snapshotEpoch: number | null = null): Learner {
    const { ensemble, view, joinTimeout, trust } = this.#context;
    // A leader may need a former voter before any follower serves, and only the leader knows what
    // that one may have committed early.
    this.masterId =
      isObserver && ensemble.observerMasterPort !== 0 && !trust.isFormerVoter(ensemble.myId)
        ? this.#masters.next(votersOf(view.current.config), leader, joinTimeout.failedRoles)
        : null;
    return new Learner(this.#context, leader, isObserver, this.masterId, snapshotEpoch);
  }

  /** Returns the pause before the next election, ms. */
  drawPauseMs(isObserver: boolean): number {
    if (!isObserver) return this.#failurePauseMs();
    const { ensemble, random } = this.#context;
    const hasMore = this.masterId !== null && !this.#masters.isExhausted;
    const reconnectMs = hasMore ? 0 : ensemble.observerReconnectDelayMs;
    const delayMs = reconnectMs + random.below(ensemble.observerElectionDelayMs + 1);
    return Math.max(delayMs, this.#failurePauseMs());
  }

  /** The pause after repeated failures, at most a tick; ten for a member that was removed. */
  #failurePauseMs(): number {
    const { config, joinTimeout, membership } = this.#context;
    const { failedRoles } = joinTimeout;
    if (failedRoles <= failuresFree) return 0;
    const doublings = Math.min(failedRoles - failuresFree, 10);
    const ticks = membership.wasListed && !membership.self ? 10 : 1;
    return Math.min(failurePauseMsMin * 2 ** doublings, ticks * config.tickTimeMs);
  }
}

/** Number of failed roles without a pause: the end of the last leader, and one failed attempt. */
const failuresFree = 2;
/** Half of the first pause, ms: short beside an election, and long enough against a busy loop. */
const failurePauseMsMin = 25;
