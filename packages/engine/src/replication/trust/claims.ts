/** Makes this member's claim about its files, and keeps the last claim of each other voter. */
import type { ReplicaStorage } from '../../database/replica-storage.ts';
import { type Notification, PeerState } from '../../election/index.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import { noIdentity, noRecord } from '../../storage/index.ts';
import { type HistoryClaim, parseClaim } from '../wire/history-claim.ts';
import { isInEveryQuorum } from './standings.ts';

/** The member whose claims these are. */
export interface Claimant {
  readonly ensemble: { readonly myId: number };
  readonly view: QuorumView;
  readonly epochs: { readonly currentEpoch: number };
  readonly storage: ReplicaStorage;
  readonly durableZxid: number;
  readonly ownAddress: string;
}

/** The claim of a server that sends none, like ZooKeeper, when it shows an empty database. */
export const emptyClaim: HistoryClaim = {
  ...noIdentity,
  files: 'empty',
  epoch: 0,
  acceptsLoss: false,
};

export class Claims {
  /** Whether an operator has accepted a loss on this member. */
  isLossDecided = false;
  /** See `Evidence`. */
  readonly heard: Map<number, HistoryClaim> = new Map();
  /** See `Evidence`. */
  readonly leaders: Map<number, number> = new Map();
  readonly #member: Claimant;

  constructor(member: Claimant) {
    this.#member = member;
  }

  /** The claim of this member. */
  get own(): HistoryClaim {
    const { storage, epochs, durableZxid, ensemble, view } = this.#member;
    // The id of a standalone server that has never had a client protects nothing.
    if (durableZxid === 0 && epochs.currentEpoch === 0) return emptyClaim;
    const { record } = storage.history;
    const { id, isFinal, formerId, joined, keepers, epoch } = record ?? noRecord;
    const hasData = durableZxid >= 0;
    // Under a ZooKeeper leader a member gets no id, so its address has to show that the files are
    // its own.
    const isMarked = isFinal || record?.address === this.#member.ownAddress;
    return {
      id,
      isFinal,
      formerId,
      joined,
      keepers,
      files: !hasData ? 'none' : isMarked ? 'marked' : 'unmarked',
      epoch,
      acceptsLoss: hasData && (this.isLossDecided || isInEveryQuorum(ensemble.myId, view)),
    };
  }

  /** Records the claim of a server; null when it has made none. */
  hear(sid: number, claim: HistoryClaim | null): void {
    if (claim === null || !this.#member.view.isVoter(sid)) this.heard.delete(sid);
    else this.heard.set(sid, claim);
  }

  /**
   * Records the claim in a vote. Of a voter that makes none, only its vote for itself shows whether
   * it is empty.
   */
  hearVote(sid: number, vote: Notification, isElecting: boolean): void {
    const claim = parseClaim(vote.claimText);
    if (vote.state !== PeerState.looking) this.leaders.set(sid, vote.leader);
    if (claim !== null || !isElecting || vote.state !== PeerState.looking) this.hear(sid, claim);
    else if (vote.leader === sid) {
      this.hear(sid, vote.zxid === 0 && vote.peerEpoch === 0 ? emptyClaim : null);
    } else if (this.heard.get(sid) !== emptyClaim) this.hear(sid, null);
  }

  /** Forgets the claims of other voters, and the operator's decision. */
  clear(): void {
    this.isLossDecided = false;
    this.heard.clear();
    this.leaders.clear();
  }
}
