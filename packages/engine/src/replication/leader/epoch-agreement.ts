/**
 * Agrees on the epoch of a new leader (`Leader.getEpochToPropose`, `Leader.waitForEpochAck`). A
 * quorum reports the last epoch that each voter has accepted, the leader proposes the next one, and
 * a quorum has to accept it.
 */
import type { QuorumView } from '../../quorum/quorum-view.ts';

export class EpochAgreement {
  readonly #view: QuorumView;
  readonly #myId: number;
  readonly #counts: (sid: number) => boolean;
  readonly #connected = new Set<number>();
  readonly #accepted = new Set<number>();
  #epoch = 0;
  #isChosen = false;

  /** @param counts whether a voter still has what it has acknowledged, as far as is known by now */
  constructor(view: QuorumView, myId: number, counts: (sid: number) => boolean = () => true) {
    this.#counts = counts;
    this.#view = view;
    this.#myId = myId;
  }

  /** The proposed epoch. It may still grow while `isChosen` is false. */
  get epoch(): number {
    return this.#epoch;
  }

  /** Whether a quorum has reported its accepted epochs, so that the epoch is final. */
  get isChosen(): boolean {
    return this.#isChosen;
  }

  /** Whether a quorum, including the leader, has accepted the epoch. */
  get isAccepted(): boolean {
    return this.#accepted.has(this.#myId) && this.#isQuorum(this.#accepted);
  }

  /**
   * Records the last epoch that a server has accepted.
   *
   * @param mayVote whether the server counts towards the quorum
   */
  addAcceptedEpoch(sid: number, acceptedEpoch: number, mayVote: boolean): void {
    if (this.#isChosen) return;
    if (!mayVote) return;
    this.#epoch = Math.max(this.#epoch, acceptedEpoch + 1);
    this.#connected.add(sid);
    this.#isChosen = this.#connected.has(this.#myId) && this.#isQuorum(this.#connected);
  }

  /** Records that a server has accepted the proposed epoch. */
  addAcceptance(sid: number): void {
    this.#accepted.add(sid);
  }

  /**
   * Needs a quorum of each configuration that may be in force. Otherwise a leader that knows only
   * the other configuration could start a later epoch without meeting this one.
   */
  #isQuorum(sids: ReadonlySet<number>): boolean {
    const tracker = this.#view.newTracker();
    for (const sid of sids) if (this.#counts(sid)) tracker.addAck(sid);
    return tracker.hasAllQuorums();
  }
}
