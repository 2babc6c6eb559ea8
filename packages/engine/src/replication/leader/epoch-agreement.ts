/**
 * Agrees on the epoch of a new leader (`Leader.getEpochToPropose`, `Leader.waitForEpochAck`). A
 * quorum reports the last epoch that each voter has accepted, the leader proposes the next one, and
 * a quorum has to accept it.
 */
import { forkSkippedEpochs } from '../../base/limits.ts';
import type { Admission, NewEpoch } from '../trust/trust.ts';

export class EpochAgreement implements NewEpoch {
  readonly #myId: number;
  readonly #admit: (sids: ReadonlySet<number>) => Admission;
  readonly #connected = new Set<number>();
  readonly #accepted = new Set<number>();
  #epoch = 0;
  #admission: Admission = 'refused';

  /**
   * @param admit must ask for a quorum of each configuration that may be in force. Otherwise a
   *   leader that knows only the other one could start a later epoch without meeting this one.
   */
  constructor(myId: number, admit: (sids: ReadonlySet<number>) => Admission) {
    this.#myId = myId;
    this.#admit = admit;
  }

  /** The proposed epoch. It may still grow while `isChosen` is false. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Whether a quorum has reported its accepted epochs, so that the epoch is final. */
  get isChosen(): boolean {
    return this.#admission !== 'refused';
  }

  /** Whether a quorum, including the leader, has accepted the epoch. */
  get isAccepted(): boolean {
    return this.#admissionOf(this.#accepted) !== 'refused';
  }

  /** Whether the epoch needs an operator's decision, because it may lack acknowledged writes. */
  get isFork(): boolean {
    return this.#admission === 'forks' || this.#admissionOf(this.#accepted) === 'forks';
  }

  /**
   * Records the last epoch that a server has accepted.
   *
   * @param mayVote whether the server counts towards the quorum
   */
  addAcceptedEpoch(sid: number, acceptedEpoch: number, mayVote: boolean): void {
    if (this.isChosen || !mayVote) return;
    this.#epoch = Math.max(this.#epoch, acceptedEpoch + 1);
    this.#connected.add(sid);
    this.#admission = this.#admissionOf(this.#connected);
    if (this.#admission === 'forks') this.#epoch += forkSkippedEpochs;
  }

  /** Records that a server has accepted the proposed epoch. */
  addAcceptance(sid: number): void {
    this.#accepted.add(sid);
  }

  #admissionOf(sids: ReadonlySet<number>): Admission {
    return sids.has(this.#myId) ? this.#admit(sids) : 'refused';
  }
}
