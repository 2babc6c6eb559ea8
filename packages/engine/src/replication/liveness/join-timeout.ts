/**
 * The timeout of an *attempt*: a member joins an elected leader, or gathers a quorum as one. It
 * counts from the last bytes that have arrived, so a slow synchronisation takes as long as it
 * needs.
 *
 * A quorum has `syncLimit` and two seconds to serve again (`guarantees.md`). Each faulty voter can
 * win one election before it backs off (`backoff.ts`), so these voters share the part of
 * `syncLimit` that was not spent on the lost leader. The first row that applies counts:
 *
 * ```text
 *  The timeout is          when
 *  initLimit               a voter runs ZooKeeper, which does not back off
 *  0 ms                    the leader has given up, or for a learner, so many voters that the
 *                          rest is no quorum
 *  a share of syncLimit    a faulty voter may still win, and no history has arrived yet
 *  joinSilenceMs           another voter has given up, and no history has arrived yet; it doubles
 *                          with each election after those of the faulty voters
 *  initLimit               syncLimit was too short twice, so the ensemble seems to be slow
 *  syncLimit               otherwise
 * ```
 *
 * A share has a minimum, which is the same for all learners that have seen a voter give up.
 */
import { assert } from '@meerkat/protocol';
import { type Notification, PeerState, type Vote } from '../../election/index.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import type { MemberServices } from './member-services.ts';

/** The time since a member last served, or since its start. */
interface Outage {
  /** False until the member has served for the first time. */
  readonly hasServed: boolean;
  /** Time for which the lost leader had been silent by then, ms. */
  readonly spentMs: number;
  /** That leader, if it was silent. It is one of the faulty voters until it votes again. */
  readonly silentLeader: number | null;
  /** The number of the last vote before the outage. */
  readonly voteCount: number;
  /** To join the same leader again is no election. */
  elections: number;
  /** Failed attempts: all, those as the leader, and those that have lasted `syncLimit`. */
  readonly failures: { all: number; asLeader: number; long: number };
}

export class JoinTimeout {
  readonly #member: MemberServices;
  /** The leader of the present attempt, and the round that has elected it. */
  #attempt = { leader: -1, electionEpoch: 0 };
  /** The voters that have given up that attempt. */
  readonly #givenUp = new Set<number>();
  #outage = newOutage({ hasServed: false, spentMs: 0, silentLeader: null, voteCount: 0 });

  constructor(member: MemberServices) {
    this.#member = member;
  }

  /**
   * Returns the timeout until the history begins to arrive, ms.
   *
   * @param isDialling halves the share, because opening a connection needs no disk
   */
  limitMs(isDialling = false): number {
    const { limits, view, voters } = this.#member;
    const { spentMs, silentLeader, voteCount, elections, failures } = this.#outage;
    const { longestMs } = this;
    if (voters.isMixed) return longestMs;
    const isOneSilent =
      silentLeader !== null &&
      silentLeader !== this.#attempt.leader &&
      voters.voteSince(silentLeader, voteCount) === null;
    const suspects = faultyVotersMax(view) - Number(isOneSilent);
    const leftMs = (longestMs - spentMs) / (isDialling ? 2 : 1);
    // A voter that has heard the lost leader to the end counts one more faulty candidate, so its
    // share is shorter. Once it gives up, the others use that share, or they miss its next
    // election.
    const hasOneLeft = this.#givenUp.size > 0 && !this.#isLeading;
    const shares = Math.min(2, hasOneLeft ? faultyVotersMax(view) : suspects);
    const shareMs = Math.max(leftMs / suspects, limits.joinSilenceMs / shares);
    const doublings = Math.max(0, elections - faultyVotersMax(view) - 1);
    return Math.min(
      failures.all < suspects ? shareMs : longestMs,
      this.#givenUp.size > 0 ? limits.joinSilenceMs * 2 ** doublings : longestMs,
      longestMs,
    );
  }

  /** The timeout from then on, ms. */
  get longestMs(): number {
    const { initLimitMs, syncLimitMs } = this.#member.timeouts;
    if (this.#member.voters.isMixed) return initLimitMs;
    if (this.#isHopeless) return 0;
    return this.#outage.failures.long >= 2 ? initLimitMs : Math.min(initLimitMs, syncLimitMs);
  }

  /**
   * Whether the handshake is padded, so that a member with a wrong MTU fails before it leads. After
   * repeated failures it is not, because all members may have that fault.
   */
  get isPadding(): boolean {
    const { all, asLeader } = this.#outage.failures;
    if (this.#member.voters.isMixed) return false;
    return this.#isLeading ? asLeader < 2 : all <= faultyVotersMax(this.#member.view) + 1;
  }

  /** Whether this member has failed as a leader in this outage. */
  get hasFailedToLead(): boolean {
    return this.#outage.failures.asLeader > 0;
  }

  /** Number of roles that have ended in this outage. Ask only while the member does not serve. */
  get failedRoles(): number {
    return this.#outage.failures.all + Number(this.#outage.hasServed);
  }

  /** Records the result of an election. */
  onAttempt(vote: Vote): void {
    if (vote.electionEpoch !== this.#attempt.electionEpoch) this.#outage.elections++;
    this.#attempt = vote;
    this.#givenUp.clear();
    const { elections, failures } = this.#outage;
    assert(
      elections <= failures.all + 1,
      'each earlier election has ended in a failure',
      elections,
    );
  }

  /** Shortens the timeout for a voter that backs off with a longer history: it may be needed. */
  giveUp(sid: number): void {
    assert(this.#isLeading, 'only a leader counts the voters of its attempt', sid);
    this.#givenUp.add(sid);
    this.#member.runningClock.checkSoon();
  }

  /** Records that the attempt has failed after `elapsedMs`. */
  onAttemptFailed(elapsedMs: number): void {
    const { failures } = this.#outage;
    assert(this.#attempt.leader !== -1, 'an attempt fails after its election');
    failures.all++;
    if (this.#isLeading) failures.asLeader++;
    if (elapsedMs >= this.#member.timeouts.slowAttemptMs) failures.long++;
  }

  /**
   * Records the end of a role that has served.
   *
   * @param unheardMs for how long no leader with a quorum had heard this member, or had renewed its
   * lease
   */
  onLeaderLost(unheardMs: number): void {
    const { timeouts, voters } = this.#member;
    assert(this.#attempt.leader !== -1, 'a lost leader was elected');
    // A leader that works is heard with each PING.
    const wasSilent = unheardMs > timeouts.pingMs + timeouts.roundMs;
    this.#outage = newOutage({
      hasServed: true,
      spentMs: wasSilent ? unheardMs : 0,
      silentLeader: wasSilent && !this.#isLeading ? this.#attempt.leader : null,
      voteCount: voters.voteCount,
    });
  }

  /**
   * Notes whether a voter has given up the attempt. For a leader, that is any voter with another
   * vote. For a learner, it is one that has had the same leader.
   *
   * @param before the voter's previous vote
   */
  onVote(sid: number, vote: Notification, before: Notification | null): void {
    const { leader, electionEpoch } = this.#attempt;
    const isNewRound = vote.state === PeerState.looking && vote.electionEpoch > electionEpoch;
    if (vote.leader === leader && !isNewRound) this.#givenUp.delete(sid);
    else if (before?.leader === leader || this.#isLeading) this.#givenUp.add(sid);
  }

  /** A leader also counts voters that have not heard of its election yet, so it waits for them. */
  get #isHopeless(): boolean {
    if (this.#givenUp.has(this.#attempt.leader)) return true;
    return !this.#isLeading && this.#member.view.meetsEveryQuorum(this.#givenUp);
  }

  get #isLeading(): boolean {
    return this.#attempt.leader === this.#member.ensemble.myId;
  }
}

/** Returns the number of voters that a majority can do without, but at least one. */
export function faultyVotersMax({ voters }: QuorumView): number {
  return Math.max(1, Math.floor((voters.length - 1) / 2));
}

function newOutage(start: Omit<Outage, 'elections' | 'failures'>): Outage {
  return { ...start, elections: 0, failures: { all: 0, asLeader: 0, long: 0 } };
}
