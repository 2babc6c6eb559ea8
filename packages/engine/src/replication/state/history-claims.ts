/**
 * Decides whose vote counts, from what the voters say about their files. An election is safe only
 * if each voter of its quorum still has what it has acknowledged.
 *
 * - A *foreign* voter has another history. It is ignored, and keeps its files.
 * - A *lost* voter has joined this history and no longer has it. It counts again when it is
 *   synchronised, or when the loss is accepted. It never leads.
 * - Empty voters begin a history only if they know of none.
 *
 * Keeps the last claim of each voter until this member serves.
 */
import type { ReplicaStorage } from '../../database/replica-storage.ts';
import { type Notification, PeerState } from '../../election/index.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import { noIdentity, noRecord } from '../../storage/index.ts';
import { areForeign, type HistoryClaim, parseClaim, supersedes } from '../wire/history-claim.ts';
import type { EpochStore } from './epoch-store.ts';
import type { VoterId } from './foreign-voters.ts';

/** The member whose claims these are. */
interface Claimant {
  readonly ensemble: { readonly myId: number };
  readonly view: QuorumView;
  readonly epochs: EpochStore;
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

export class HistoryClaims {
  /** Whether an operator has accepted a loss on this member. */
  isLossDecided = false;
  readonly #context: Claimant;
  readonly #heard = new Map<number, HistoryClaim>();
  /** The last leader that each voter has said it has. */
  readonly #leaders = new Map<number, number>();

  constructor(context: Claimant) {
    this.#context = context;
  }

  /** The claim of this member. */
  get own(): HistoryClaim {
    const { storage, epochs, durableZxid } = this.#context;
    // The id of a standalone server that has never had a client protects nothing.
    if (durableZxid === 0 && epochs.currentEpoch === 0) return emptyClaim;
    const { record } = storage.history;
    const { id, isFinal, formerId, joined, keepers, epoch } = record ?? noRecord;
    const hasData = durableZxid >= 0;
    // Under a ZooKeeper leader a member gets no id, so its address has to show that the files are
    // its own.
    const isMarked = isFinal || record?.address === this.#context.ownAddress;
    return {
      id,
      isFinal,
      formerId,
      joined,
      keepers,
      files: !hasData ? 'none' : isMarked ? 'marked' : 'unmarked',
      epoch,
      acceptsLoss: hasData && (this.isLossDecided || this.#isInEveryQuorum),
    };
  }

  /** Whether voters without their data count. */
  get isLossAccepted(): boolean {
    return this.#known().some(([sid, { acceptsLoss }]) => acceptsLoss && !this.isLost(sid));
  }

  /** Whether the files of this member may become those of all. */
  get mayLead(): boolean {
    return !this.#isBlank(this.#context.ensemble.myId);
  }

  /** Whether a voter has given a reason to doubt that this member's tree is the ensemble's. */
  get isContested(): boolean {
    return (this.own.files !== 'none' && !this.mayLead) || this.foreignVoters.length > 0;
  }

  /**
   * Whether a quorum has run another history. This member then does not vote, because members that
   * run ZooKeeper know no ids, and could elect it.
   */
  get isOutvoted(): boolean {
    const { current } = this.#context.view;
    return this.foreignVoters.some(([foreign]) => {
      const its = [...this.#leaders].filter(([, leader]) => leader === this.#leaders.get(foreign));
      return current.oracle === null && current.containsQuorum(new Set(its.map(([sid]) => sid)));
    });
  }

  /** The voters with another history. */
  get foreignVoters(): (readonly [sid: number, claim: HistoryClaim])[] {
    const { own } = this;
    return [...this.#heard].filter(([, claim]) => areForeign(own, claim));
  }

  /** The voters that have data of this history, as far as they were heard. */
  get votersWithData(): number[] {
    return this.#known().flatMap(([sid, { files }]) => {
      return files === 'empty' || this.isLost(sid) ? [] : sid;
    });
  }

  /** A text that changes whenever a decision of this class does. */
  get decisions(): string {
    const { view, ensemble } = this.#context;
    const lost = view.voters.filter((sid) => this.isLost(sid));
    const foreign = this.foreignVoters.map(([sid]) => sid);
    const isAccepted = lost.length > 0 && this.isLossAccepted;
    // The vote of a member without a database tells the others that it does not count.
    const unannounced = lost.filter((sid) => sid === ensemble.myId || !this.#hasNoDatabase(sid));
    return JSON.stringify([unannounced, foreign, isAccepted, this.mayLead, this.isOutvoted]);
  }

  /** Returns the last claim of a voter, or this member's own. */
  of(sid: number): HistoryClaim | undefined {
    return sid === this.#context.ensemble.myId ? this.own : this.#heard.get(sid);
  }

  /** Records the claim of a server; null when it has made none. */
  hear(sid: number, claim: HistoryClaim | null): void {
    if (claim === null || !this.#context.view.isVoter(sid)) this.#heard.delete(sid);
    else this.#heard.set(sid, claim);
  }

  /**
   * Records the claim in a vote. Of a voter that makes none, only its vote for itself shows whether
   * it is empty.
   */
  hearVote(sid: number, vote: Notification, isElecting: boolean): void {
    const claim = parseClaim(vote.claimText);
    if (vote.state !== PeerState.looking) this.#leaders.set(sid, vote.leader);
    if (claim !== null || !isElecting || vote.state !== PeerState.looking) this.hear(sid, claim);
    else if (vote.leader === sid) {
      this.hear(sid, vote.zxid === 0 && vote.peerEpoch === 0 ? emptyClaim : null);
    } else if (this.#heard.get(sid) !== emptyClaim) this.hear(sid, null);
  }

  /** Forgets the claims of other voters, and the operator's decision. */
  clear(): void {
    this.isLossDecided = false;
    this.#heard.clear();
    this.#leaders.clear();
  }

  /** Whether a voter has another history. */
  isForeign(sid: number): boolean {
    const claim = this.#heard.get(sid);
    return claim !== undefined && areForeign(this.own, claim);
  }

  /**
   * A voter without a claim may have any id. A standalone start also makes an id final, but only a
   * leader adds a voter to the keepers.
   */
  idOf(sid: number): VoterId {
    const claim = this.#heard.get(sid);
    if (claim === undefined) return 'unknown';
    if (!claim.isFinal) return 'lacking';
    return claim.id === this.own.id && claim.keepers.includes(sid) ? 'synchronised' : 'unknown';
  }

  /** Whether a server has no database, or has joined this history and lost it. */
  isLost(sid: number, claim: HistoryClaim | null = this.of(sid) ?? null): boolean {
    if (claim === null) return false;
    if (claim.files === 'none') return true;
    return this.#known().some(([, known]) => {
      if (claim.files === 'empty') return known.joined.includes(sid);
      return claim.files === 'unmarked' && known.id !== claim.id && known.keepers.includes(sid);
    });
  }

  /** Whether a voter counts for the quorum of an election or of a new epoch. */
  counts(sid: number): boolean {
    return !this.isForeign(sid) && (!this.isLost(sid) || this.isLossAccepted);
  }

  /** Whether a vote has no effect on this member. */
  isIgnored(sid: number, { state, leader, zxid, peerEpoch }: Notification): boolean {
    const { own } = this;
    const isSettled = state !== PeerState.looking;
    // A member that was not restored follows a restored quorum, but never helps to form one.
    const isForeign = (claim: HistoryClaim | undefined): boolean =>
      claim !== undefined && areForeign(own, claim) && !(isSettled && supersedes(claim, own));
    if (isForeign(this.#heard.get(sid)) || isForeign(this.#heard.get(leader))) return true;
    if (isSettled) return leader === this.#context.ensemble.myId && !this.mayLead;
    if (zxid === -1) return false;
    if (!this.counts(sid)) return true;
    // A candidate that stands with nothing loses against every voter with data.
    const standsWithNothing = zxid === 0 && peerEpoch === 0;
    return this.#isBlank(leader) && !(standsWithNothing && this.mayLead && own.files !== 'empty');
  }

  /** Whether a voter has nothing of a history that exists. */
  #isBlank(sid: number): boolean {
    if (this.isLost(sid)) return true;
    return this.of(sid)?.files === 'empty' && this.#known().some(([, { isFinal }]) => isFinal);
  }

  #hasNoDatabase(sid: number): boolean {
    return this.of(sid)?.files === 'none';
  }

  /** The claims of this member and of the voters that are not foreign to it. */
  #known(): (readonly [sid: number, claim: HistoryClaim])[] {
    const { own } = this;
    const others = [...this.#heard].filter(([, claim]) => !areForeign(own, claim));
    return [[this.#context.ensemble.myId, own], ...others];
  }

  /** Whether no write can have been committed without this member, as with two voters. */
  get #isInEveryQuorum(): boolean {
    const { view, ensemble } = this.#context;
    const others = new Set(view.voters.filter((sid) => sid !== ensemble.myId));
    return [view.current, view.lastSeen ?? view.current].every((verifier) => {
      return verifier.oracle === null && !verifier.containsQuorum(others);
    });
  }
}
