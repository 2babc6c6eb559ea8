/**
 * Agrees on the epoch of a new leader (`Leader.getEpochToPropose`, `Leader.waitForEpochAck`). A
 * quorum reports the last epoch that each voter has accepted, the leader proposes the next one, and
 * a quorum has to accept it.
 *
 * A voter can lose its acceptance with its disk, and then join another leader with the help of
 * voters that come here later. So acceptances count together only if their voters were all
 * connected at one time, and none had lost anything by then (row 6.2 of `standings.ts`). Such times
 * are numbered as *arrivals*: 0 for the proposal, and one more for each voter that connects after
 * it. A voter is asked again only on the connection of its acceptance: on another one, it could
 * hold the same epoch of another leader. If the quorum needs such a voter, the role ends by its
 * time limit.
 */
import { assert } from '@meerkat/protocol';
import { forkSkippedEpochs } from '../../base/limits.ts';
import type { Admission, NewEpoch } from '../trust/trust.ts';

/** The connection on which a voter has accepted the epoch. */
export interface ConfirmingLink {
  /** The last arrival after which the voter was asked again, and has answered. */
  readonly confirmedArrival: number;
  askToConfirm(arrival: number): void;
}

interface Acceptance {
  readonly arrival: number;
  readonly link: ConfirmingLink | null;
}

export class EpochAgreement implements NewEpoch {
  /** The proposed epoch, which may still grow while `isChosen` is false. */
  epoch = 0;
  readonly #myId: number;
  readonly #admit: (sids: ReadonlySet<number>) => Admission;
  readonly #connected = new Set<number>();
  readonly #accepted = new Map<number, Acceptance>();
  /** By voter: when it has last connected. None for one that has come before the proposal. */
  readonly #arrivals = new Map<number, number>();
  #lastArrival = 0;
  #admission: Admission = 'refused';

  /**
   * @param admit must ask for a quorum of each configuration that may be in force. Otherwise a
   *   leader that knows only the other one could start a later epoch without meeting this one.
   */
  constructor(myId: number, admit: (sids: ReadonlySet<number>) => Admission) {
    this.#myId = myId;
    this.#admit = admit;
  }

  /** Whether a quorum has reported its accepted epochs, so that the epoch is final. */
  get isChosen(): boolean {
    return this.#admission !== 'refused';
  }

  /** Whether a quorum, including the leader, has accepted the epoch. */
  get isAccepted(): boolean {
    const admission = this.#admissionOfAll;
    if (admission === 'refused') return false;
    // A part that forks must not begin an epoch that `isFork` does not report.
    return [...this.#accepted.values()].some(
      ({ arrival }) => this.#admissionOf(this.#boundAt(arrival)) === admission,
    );
  }

  /** The voters that have accepted the epoch. */
  get acceptors(): Iterable<number> {
    return this.#accepted.keys();
  }

  /** Whether the epoch needs an operator's decision, because it may lack acknowledged writes. */
  get isFork(): boolean {
    return this.#admission === 'forks' || this.#admissionOfAll === 'forks';
  }

  /**
   * Records the last epoch that a server has accepted.
   *
   * @param mayVote whether the server counts towards the quorum
   */
  addAcceptedEpoch(sid: number, acceptedEpoch: number, mayVote: boolean): void {
    if (!mayVote) return;
    if (this.isChosen) {
      this.#arrivals.set(sid, ++this.#lastArrival);
      return;
    }
    this.epoch = Math.max(this.epoch, acceptedEpoch + 1);
    this.#connected.add(sid);
    this.#admission = this.#admissionOf(this.#connected);
    if (this.#admission === 'forks') this.epoch += forkSkippedEpochs;
  }

  /**
   * Records that a server has accepted the proposed epoch.
   *
   * @param link null if the server cannot be asked again; its acceptance then holds forever
   */
  addAcceptance(sid: number, link: ConfirmingLink | null = null): void {
    this.#accepted.set(sid, { arrival: this.#arrivals.get(sid) ?? 0, link });
  }

  /** Asks the voters that have come before the last arrival again, if that can give a quorum. */
  askToConfirm(): void {
    if (this.#admissionOfAll === 'refused') return;
    for (const { arrival, link } of this.#accepted.values()) {
      if (arrival < this.#lastArrival) link?.askToConfirm(this.#lastArrival);
    }
  }

  /** The voters that had connected by an arrival, and have answered a question asked after it. */
  #boundAt(time: number): Set<number> {
    const bound = new Set<number>();
    for (const [sid, { arrival, link }] of this.#accepted) {
      assert((link?.confirmedArrival ?? 0) <= this.#lastArrival, 'an answer has a question', sid);
      const hasAnswered = link === null || Math.max(arrival, link.confirmedArrival) >= time;
      if (arrival <= time && hasAnswered) bound.add(sid);
    }
    return bound;
  }

  get #admissionOfAll(): Admission {
    return this.#admissionOf(new Set(this.#accepted.keys()));
  }

  #admissionOf(sids: ReadonlySet<number>): Admission {
    return sids.has(this.#myId) ? this.#admit(sids) : 'refused';
  }
}
