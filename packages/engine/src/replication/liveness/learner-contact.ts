import { assert } from '@meerkat/protocol';
import type { Clock } from '../../base/ports.ts';
import type { SessionReporter } from '../../sessions/session.ts';

/** The last report of a learner, or of an observer behind it, and its last lease. */
export interface Reporter extends SessionReporter {
  roundMs: number;
  sentMs: number;
  receivedMs: number;
  grantedMs: number;
}

/** All that a master knows about the health of one learner. The times are monotonic. */
export class LearnerContact {
  readonly connectedMs: number;
  /** Its last bytes. Until it has the history, only those that complete a packet count. */
  heardMs: number;
  /** Its last report of progress, or the last piece of the history that it has taken. */
  progressMs = 0;
  /** When it has last owed an answer for longer than a handover waits. */
  behindMs = 0;
  /** When the oldest proposal was sent that it has not acknowledged; `Infinity` for none. */
  unackedMs: number = Number.POSITIVE_INFINITY;
  /** The same for proposals and PINGs together. */
  unansweredMs: number = Number.POSITIVE_INFINITY;
  /** Rounds of PINGs: the last one before it began to serve, answered, and sent to it. */
  readonly pings = { joined: 0, answered: 0, asked: 0 };
  /** By origin, the oldest report first. */
  readonly reporters: Map<number, Reporter> = new Map();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.connectedMs = this.heardMs = clock.monotonicMs();
  }

  /** Until when it has worked on its proposals, however far behind. */
  get workedMs(): number {
    return Math.min(this.heardMs, Math.max(this.progressMs, this.unackedMs));
  }

  onHeard(): void {
    this.heardMs = this.#clock.monotonicMs();
  }

  onProgress(): void {
    this.heardMs = this.progressMs = this.#clock.monotonicMs();
  }

  onServing(lastRound: number): void {
    this.heardMs = this.progressMs = this.behindMs = this.#clock.monotonicMs();
    this.pings.joined = this.pings.answered = this.pings.asked = lastRound;
  }

  onAsked(round: number): void {
    assert(round === this.pings.asked + 1, 'a learner gets every round', round, this.pings.asked);
    this.pings.asked = round;
  }

  /** Answers are matched by counting them. One without a PING must not confirm a later round. */
  onAnswered(): void {
    assert(this.pings.joined <= this.pings.answered, 'a learner answers only later rounds');
    if (this.pings.answered < this.pings.asked) this.pings.answered++;
  }
}
