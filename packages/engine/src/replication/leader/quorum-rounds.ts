/**
 * Confirms that a quorum still follows this leader. Without that check, a leader that is cut off
 * would answer a sync as if it were current, as ZooKeeper's leader may.
 *
 * A round is a PING to every serving learner, sent as soon as one is requested. It is confirmed
 * when a quorum has answered it or a later one. A voter answers only while it has accepted no later
 * epoch, so no other member can have led when a confirmed round began.
 */
import { assert } from '@meerkat/protocol';
import { defaultThresholds } from '../../base/thresholds.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import { agreedNumber } from './commit-rule.ts';

export class QuorumRounds {
  #sent = 0;
  #requested = 0;
  #confirmed = 0;
  readonly #underWayMax: number;

  constructor(underWayMax: number = defaultThresholds.quorumRoundsUnderWayMax) {
    this.#underWayMax = underWayMax;
  }

  /** The last round that was sent. */
  get sent(): number {
    return this.#sent;
  }

  /** The last round that a quorum has answered. */
  get confirmed(): number {
    return this.#confirmed;
  }

  /** Whether a requested round is not confirmed yet. */
  get isAwaited(): boolean {
    return this.#requested > this.#confirmed;
  }

  /** Whether a round has to be sent now. */
  get isDue(): boolean {
    return this.#requested > this.#sent && this.#sent - this.#confirmed <= this.#underWayMax;
  }

  /**
   * Requests a round that starts after this call. All requests of a turn share one.
   * @returns its number
   */
  request(): number {
    this.#requested = this.#sent + 1;
    return this.#requested;
  }

  /** Counts a round that was sent. */
  onPingSent(): void {
    assert(this.#confirmed <= this.#sent, 'a confirmed round was sent', this.#confirmed);
    this.#sent++;
  }

  /**
   * Counts the answers of the learners.
   * @returns whether a further round is confirmed
   */
  countAnswers(myId: number, links: readonly LearnerHandler[], view: QuorumView): boolean {
    const answered = new Map<number, number>([[myId, this.#sent]]);
    for (const { stage, type, sid, contact } of links) {
      if (stage !== LearnerStage.serving || type !== 'participant') continue;
      // Its ACK of NEWLEADER may have left before an earlier round began.
      if (contact.pings.answered === contact.pings.joined) continue;
      answered.set(sid, Math.min(contact.pings.answered, this.#sent));
    }
    const round = agreedNumber(answered, view);
    if (round <= this.#confirmed) return false;
    this.#confirmed = round;
    return true;
  }
}
