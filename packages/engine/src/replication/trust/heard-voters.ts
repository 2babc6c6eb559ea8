/**
 * The only record of what the other voters have said, beside the count of the present round. The
 * table of voters, the timeouts, the backoff and the report of a wait all read it.
 *
 * A claim is evidence for one wait, and is forgotten when a role begins or ends to serve. The last
 * vote stays. Votes are numbered, so a reader can ask for those since an event of its own.
 */
import { assert } from '@meerkat/protocol';
import type { Clock } from '../../base/ports.ts';
import { type Notification, PeerState } from '../../election/index.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import type { LearnerAddition } from '../wire/additions.ts';
import { claimIn, type HistoryClaim, parseClaimFields } from '../wire/history-claim.ts';
import { emptyClaim } from './claims.ts';
import { areForeign } from './lineage.ts';
import { mayHaveMoreWrites } from './other-lists.ts';
import { type Heard, unheard } from './standings.ts';

/** A vote, with its number and the monotonic time of its arrival. */
export interface HeardVote extends Notification {
  readonly number: number;
  readonly heardMs: number;
}

/** The program of a member. */
type Program = 'zookeeper' | 'meerkat';

export interface HeardVoter extends Heard {
  /** The program that has sent its last vote; null before the first. Also known of observers. */
  readonly runs: Program | null;
  readonly vote: HeardVote | null;
  /** Whether it has shown an empty database as ZooKeeper, and has made no claim since. */
  readonly hasNewDisk: boolean;
}

/** The parts of `MemberContext` that this class uses. */
interface Listener {
  readonly ensemble: { readonly myId: number };
  readonly view: QuorumView;
  readonly clock: Clock;
  readonly lastZxid: number;
  readonly trust: { readonly claim: HistoryClaim; isFormerVoter(sid: number): boolean };
}

export class HeardVoters {
  readonly #member: Listener;
  #all: ReadonlyMap<number, HeardVoter> = new Map();
  #voteCount = 0;

  constructor(member: Listener) {
    this.#member = member;
  }

  /** By id. Each change replaces the map, so an equal map has equal records. */
  get all(): ReadonlyMap<number, HeardVoter> {
    return this.#all;
  }

  /** The number of the last vote. */
  get voteCount(): number {
    return this.#voteCount;
  }

  /** Whether a voter runs ZooKeeper. */
  get isMixed(): boolean {
    return this.#member.view.voters.some((sid) => this.get(sid).runs === 'zookeeper');
  }

  get(sid: number): HeardVoter {
    return this.#all.get(sid) ?? unknown;
  }

  /** Whether so many voters have taken another leader since a time that this one has no quorum. */
  haveReplaced(leader: number, sinceMs: number): boolean {
    const staying = this.#member.view.voters.filter((sid) => {
      const { vote } = this.get(sid);
      if (vote === null || vote.heardMs < sinceMs) return true;
      return vote.state === PeerState.looking || vote.leader === leader;
    });
    return !this.#member.view.isQuorum(staying);
  }

  /** Returns the last vote of a voter if its number is above `voteCount`; else null. */
  voteSince(sid: number, voteCount: number): HeardVote | null {
    const { vote } = this.get(sid);
    return vote !== null && vote.number > voteCount ? vote : null;
  }

  /** Returns the voters that have looked for a leader since then, and vote for less than a zxid. */
  lookingSince(voteCount: number, belowZxid: number = Number.POSITIVE_INFINITY): number[] {
    return this.#member.view.voters.filter((sid) => {
      const vote = this.voteSince(sid, voteCount);
      return vote?.state === PeerState.looking && vote.zxid < belowZxid;
    });
  }

  /** Whether those voters are a quorum with this member. */
  isQuorumLooking(voteCount: number): boolean {
    const { view, ensemble } = this.#member;
    return view.isQuorum([ensemble.myId, ...this.lookingSince(voteCount)]);
  }

  /**
   * Records the vote of a voter. ZooKeeper makes no claim, so only its vote for itself shows
   * whether it is empty.
   *
   * @param list see `Heard`
   */
  hearVote(sid: number, said: Notification, list: Heard['list'], isElecting: boolean): void {
    const { clock, trust } = this.#member;
    const last = this.get(sid);
    const vote = { number: ++this.#voteCount, heardMs: clock.monotonicMs(), ...said };
    assert(vote.heardMs >= (last.vote?.heardMs ?? vote.heardMs), 'votes are recorded in order');
    const made = claimIn(parseClaimFields(vote.claimText));
    const isLooking = vote.state === PeerState.looking;
    const isEmpty =
      vote.leader === sid ? vote.zxid === 0 && vote.peerEpoch === 0 : last.claim === emptyClaim;
    const claim = made ?? (isLooking && isElecting && isEmpty ? emptyClaim : null);
    // Between two leaders, a foreign voter still has the history of the last one.
    const isOurs = claim !== null && !areForeign(trust.claim, claim);
    const leader = !isLooking ? vote.leader : isOurs ? null : last.leader;
    this.#update(sid, {
      runs: senderOf(vote),
      vote,
      hasNewDisk: last.hasNewDisk || (isLooking && isEmpty),
      ...this.#evidenceOf(sid, { claim, leader, list }),
    });
  }

  /** Records what a member without a vote says when it asks for the leader, or has found one. */
  hearObserver(sid: number, vote: Notification): void {
    const { view, trust, ensemble } = this.#member;
    if (view.member(sid) === null) return;
    const fields = parseClaimFields(vote.claimText);
    const claim = claimIn(fields);
    this.#update(sid, { runs: senderOf(vote) });
    if (!trust.isFormerVoter(sid)) return;
    if (vote.state === PeerState.looking && typeof fields.lastZxid === 'number') {
      this.hearFormerVoter(sid, claim, fields.lastZxid);
    } else if (vote.leader !== ensemble.myId) this.hearNothing(sid);
  }

  /**
   * Records the files of a former voter. Only data that it has served from counts, because the
   * members of a new list do not remember whether it has joined. It cannot lead, so it cannot
   * accept a loss either.
   *
   * @param lastZxid null while a learner has not sent it
   */
  hearFormerVoter(sid: number, claim: HistoryClaim | null, lastZxid: number | null): void {
    const { view, trust } = this.#member;
    assert(!view.isVoter(sid), 'a former voter has no vote', sid);
    if (claim?.files !== 'identified' || !claim.ownEpoch) return this.#update(sid, unheard);
    this.#update(sid, { claim: { ...claim, acceptsLoss: false }, isPresent: true });
    if (lastZxid === null) return;
    const own = { ...trust.claim, lastZxid: this.#member.lastZxid };
    this.#update(sid, { isAhead: mayHaveMoreWrites({ ...claim, lastZxid }, own) });
  }

  /**
   * Records what a learner has told this leader.
   *
   * @param said for ZooKeeper: what its database shows, or `unknown` until ACKEPOCH
   */
  hearLearner(sid: number, said: LearnerAddition | 'empty' | 'data' | 'unknown'): void {
    const { claim: last, list } = this.get(sid);
    const { view, trust } = this.#member;
    if (typeof said !== 'string' && view.member(sid) !== null && trust.isFormerVoter(sid)) {
      return this.hearFormerVoter(sid, said.claim, null);
    }
    if (!view.isVoter(sid) && !this.#all.has(sid)) return;
    const isEmpty = said === 'empty' || (said === 'unknown' && last === emptyClaim);
    const claim = typeof said !== 'string' ? said.claim : isEmpty ? emptyClaim : null;
    this.#update(sid, this.#evidenceOf(sid, { claim, leader: null, list }));
  }

  /** Records that a voter cannot be reached. It stays a witness. */
  hearNothing(sid: number): void {
    if (this.get(sid).isPresent) this.#update(sid, { isPresent: false });
  }

  /** Forgets the claims and the lists. */
  forgetClaims(): void {
    for (const sid of this.#all.keys()) this.#update(sid, unheard);
  }

  #evidenceOf(sid: number, said: Omit<Heard, 'isPresent'>): Heard {
    return this.#member.view.isVoter(sid) ? { ...unheard, ...said, isPresent: true } : unheard;
  }

  #update(sid: number, change: Partial<HeardVoter>): void {
    assert(sid !== this.#member.ensemble.myId, 'the record has only other servers', sid);
    const voter = { ...this.get(sid), ...change };
    const { vote, runs } = voter;
    if (runs !== 'zookeeper') voter.hasNewDisk = false;
    assert(vote === null || runs !== null, 'a vote shows the program of its sender', sid);
    this.#all = new Map(this.#all).set(sid, voter);
  }
}

/** Returns the program that has sent a vote. A claim that cannot be read is another release's. */
function senderOf({ claimText }: Notification): Program {
  return claimText === undefined ? 'zookeeper' : 'meerkat';
}

const unknown: HeardVoter = { ...unheard, runs: null, vote: null, hasNewDisk: false };
