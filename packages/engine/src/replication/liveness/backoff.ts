/**
 * Lets a member back off after its leadership has failed. Votes compare only histories and ids, so
 * a member with a closed port or a wrong MTU would win each election again.
 *
 * It votes as a reserve: for any candidate with at least its history, and else for none. Its
 * proposals count as its history only if it has committed or offered them (`EarlyCommits`). The
 * others can elect without its vote only as a quorum, and then they have every committed write.
 *
 * The others get a *grace period* for that. If they have not elected by its end, they need this
 * member, and it stands after all. The backoff lasts for as many other leaders as voters can be
 * faulty. Each of them shortens the grace period, so the member with the oldest failure stands
 * first.
 */
import { assert, asZxid, epochOf } from '@meerkat/protocol';
import type { RoleEndReason } from '../../base/role-end-reason.ts';
import { type Notification, PeerState, type Vote } from '../../election/index.ts';
import type { HeardVote } from '../trust/heard-voters.ts';
import { faultyVotersMax } from './join-timeout.ts';
import type { MemberServices } from './member-services.ts';

export class Backoff {
  readonly #member: MemberServices;
  /** Number of other leaders that go first. */
  #turns = 0;
  /** Whether the present election has needed this member. */
  #isNeeded = false;
  /** The last leader that has gone first, its round, and whether its turn has been counted. */
  #lastTurn = { leader: -1, round: -1, isCounted: true };
  /** The end of the last role that has served: see `onServed`. */
  #committed: { zxid: number; offeredZxid: number | null } = { zxid: 0, offeredZxid: null };
  /** The number of the last vote before the election, and its timer; null between elections. */
  #election: { readonly voteCount: number; timer: number } | null = null;

  constructor(member: MemberServices) {
    this.#member = member;
  }

  /** Whether this member backs off now. It does not if the others can begin no epoch without it. */
  get isActive(): boolean {
    if (this.#turns === 0 || this.#isNeeded) return false;
    return this.#member.trust.canDoWithoutSelf(this.#member.view.voters);
  }

  /**
   * Returns how much of its history a candidate must have for this member's support.
   *
   * @param lastZxid the end of its history
   */
  neededZxid(lastZxid: number): number {
    const { zxid, offeredZxid } = this.#committed;
    const isOwn = offeredZxid !== null;
    const isOwnEpoch = isOwn && lastZxid > 0 && epochOf(asZxid(zxid)) === epochOf(asZxid(lastZxid));
    // A leader that runs ZooKeeper refuses a follower with a longer log.
    if (!this.isActive || !isOwnEpoch || this.#member.voters.isMixed) return lastZxid;
    return Math.min(lastZxid, Math.max(zxid, offeredZxid));
  }

  /**
   * Records the last commit of a role that has served.
   *
   * @param offeredZxid the last offer of a leader, or 0; null for a learner
   */
  onServed(zxid: number, offeredZxid: number | null): void {
    assert(this.#election === null, 'a member serves between two elections');
    this.#committed = { zxid, offeredZxid };
  }

  /** Records the end of this member's role as a leader, whether it has served or not. */
  onLeadershipEnded({ code }: RoleEndReason): void {
    assert(this.#lastTurn.isCounted, "another leader's turn is counted before this member leads");
    if (failures.has(code)) this.#begin();
  }

  /** Records that this member looks for a leader. */
  onLooking(): void {
    const { leader, round, isCounted } = this.#lastTurn;
    const { vote } = this.#member.voters.get(leader);
    // A candidate that has begun another round instead of leading has not had its turn.
    const stillStands = vote?.leader === leader && vote.electionEpoch > round;
    if (!isCounted && !stillStands && this.#turns > 0) this.#turns--;
    this.#lastTurn.isCounted = true;
    this.#isNeeded = false;
    this.#election ??= { voteCount: this.#member.voters.voteCount, timer: 0 };
    this.#updateGracePeriod();
  }

  /**
   * Begins or ends the backoff for a vote that arrives while this member looks for a leader.
   *
   * @param before the voter's previous vote
   * @param round the round of this member
   */
  onVote(vote: Notification, before: HeardVote | null, round: number): void {
    const { ensemble, view, voters } = this.#member;
    assert(this.#election !== null, 'the backoff follows the votes of an election');
    const isFollowing = ({ state, leader }: Notification): boolean =>
      state === PeerState.following && leader === ensemble.myId;
    const isRecent = before !== null && before.number > this.#election.voteCount;
    const hasFollowed = isRecent && isFollowing(before) && before.electionEpoch === round;
    // The others have elected this member in vain, because it hears too few of them to know that.
    if (hasFollowed && !isFollowing(vote) && !this.isActive) this.#begin();
    const behind = voters.lookingSince(this.#election.voteCount, this.#committed.zxid);
    // Only a disk that was set back lets a quorum lack a committed write.
    if (this.isActive && view.isQuorum(behind)) this.stand();
    else this.#updateGracePeriod();
  }

  onElected({ state, leader, electionEpoch: round }: Vote): void {
    assert(this.#election !== null, 'a leader is elected after this member has looked for one');
    const isTurn = state === PeerState.following && round !== this.#lastTurn.round;
    if (isTurn) this.#lastTurn = { leader, round, isCounted: false };
    this.close();
  }

  /** Ends the grace period: this member is a candidate for the rest of the election. */
  stand(): void {
    assert(this.#election !== null, 'a grace period is part of an election');
    this.#stopGracePeriod();
    this.#isNeeded = true;
  }

  close(): void {
    this.#stopGracePeriod();
    this.#election = null;
  }

  #begin(): void {
    this.#turns = faultyVotersMax(this.#member.view);
    this.#isNeeded = false;
  }

  /** Lets the grace period run while a quorum looks for a leader, and stops it otherwise. */
  #updateGracePeriod(): void {
    if (this.#election === null || !this.isActive) return;
    const { limits, voters } = this.#member;
    if (!voters.isQuorumLooking(this.#election.voteCount)) return this.#stopGracePeriod();
    const graceMs = ((this.#turns + 1) * limits.standBackMs) / 2;
    this.#election.timer ||= this.#member.startTimer(graceMs, 'gracePeriod');
  }

  #stopGracePeriod(): void {
    if (this.#election === null) return;
    this.#member.clock.cancelTimer(this.#election.timer);
    this.#election.timer = 0;
  }
}

/** The ends of a leadership that this member's own faults can cause. */
const failures: ReadonlySet<RoleEndReason['code']> = new Set([
  'listenFailed',
  'epochTimeout',
  'syncTimeout',
  'quorumLost',
  'leaderTooSlow',
  'voterLooking',
  'diskStuck',
] as const);
