import type { Zxid } from '@meerkat/protocol';
import { WaitingTime } from '../../base/waiting-time.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import { Timeline } from '../liveness/timeline.ts';
import type { Needs } from '../state/needs.ts';

type Context = Needs<'recent' | 'durableZxid'>;

/**
 * Measures how long a leader waits for acknowledgements and for the answers to its PINGs. A
 * follower needs its disk only for the former, so the two tell a slow disk from a slow network.
 */
export class AcknowledgementTimes {
  /** From a proposal to its commit. */
  readonly quorum: WaitingTime = new WaitingTime();
  /** From a proposal until it is durable in the leader's own log. */
  readonly own: WaitingTime = new WaitingTime();
  readonly #context: Context;
  readonly #proposals: Timeline;
  readonly #pings: Timeline;

  constructor(context: Context) {
    this.#context = context;
    this.#proposals = new Timeline(2 * context.timeouts.learnerMs);
    this.#pings = new Timeline(2 * context.timeouts.learnerMs);
  }

  /**
   * Updates these times and those of the learners. Call it at the end of each turn.
   *
   * @param epochZxid the first zxid of the epoch
   */
  update(links: readonly LearnerHandler[], epochZxid: Zxid): void {
    const { clock, recent, durableZxid, limits } = this.#context;
    const nowMs = clock.monotonicMs();
    const newest = Math.max(recent.newestZxid, epochZxid);
    this.quorum.update(newest, newest - recent.outstandingCount, nowMs);
    this.own.update(newest, Math.max(durableZxid, epochZxid), nowMs);
    this.#proposals.record(newest, nowMs);
    for (const link of links) {
      if (link.stage !== LearnerStage.serving) continue;
      const { contact } = link;
      link.pingTime.update(contact.pings.asked, contact.pings.answered, nowMs);
      if (link.type !== 'participant') continue;
      link.ackTime.update(newest, link.owedAfterZxid, nowMs);
      this.#pings.record(contact.pings.asked, nowMs);
      if (nowMs - contact.unansweredMs >= limits.handoverMsMax) contact.behindMs = nowMs;
      contact.unackedMs = this.#proposals.passedMs(link.owedAfterZxid);
      contact.unansweredMs = Math.min(
        contact.unackedMs,
        this.#pings.passedMs(contact.pings.answered),
      );
    }
  }
}
