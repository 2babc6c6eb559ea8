/**
 * Decides how long a member bears silence while it joins an elected leader, or gathers a quorum as
 * one. Bytes that arrive end a silence, so a slow synchronisation takes as long as it needs.
 *
 * A quorum has `syncLimit` and two seconds to serve again (`guarantees.md`). Each voter outside of
 * it can win one election before it stands back (`stand-back.ts`), so these share the time that the
 * lost leader has left. The first row that applies counts:
 *
 * ```text
 *  The member bears           when
 *  initLimit                  a voter runs ZooKeeper, which does not stand back
 *  nothing                    the leader has given up
 *  its share of that time     a faulty voter may still win, and no history has arrived yet
 *  joinSilenceMs              another voter has given up, and no history has arrived yet; it
 *                             doubles with each election after those of the faulty voters
 *  initLimit                  syncLimit was too short twice, so the ensemble seems to be slow
 *  syncLimit                  otherwise
 * ```
 */
import type { EnsembleConfig } from '../../base/ensemble-config.ts';
import { defaultEnsembleLimits } from '../../base/limits.ts';
import { type Notification, PeerState, type Vote } from '../../election/index.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';

/** The parts of `MemberContext` that this class uses. */
interface Joiner {
  readonly ensemble: EnsembleConfig;
  readonly config: { readonly tickTimeMs: number };
  readonly view: QuorumView;
}

export class Patience {
  readonly #member: Joiner;
  /** The leader in the last vote of each voter, and whether that vote had a claim. */
  readonly #votes = new Map<number, { readonly leader: number; readonly hasClaim: boolean }>();
  /** The leader of the present attempt, and the round that has elected it. */
  #attempt = { leader: -1, electionEpoch: 0 };
  /** The voters that have turned away from that attempt. */
  readonly #deserters = new Set<number>();
  /** Time for which the lost leader was not heard, ms. */
  #spentMs = 0;
  /** That leader, until it votes again. While it stays silent, it is one of the faulty voters. */
  #goneLeader: number | null = null;
  /** Number of attempts that have failed since this member last served. */
  #failures = { all: 0, asLeader: 0, long: 0 };
  /** Number of elections since then. To join the same leader again takes none. */
  #elections = 0;

  constructor(member: Joiner) {
    this.#member = member;
  }

  /**
   * Returns the silence that this member bears until the history arrives, ms.
   *
   * @param isDialling halves the share, because opening a connection needs no disk
   */
  limitMs(isDialling = false): number {
    const { ensemble, view } = this.#member;
    const { joinSilenceMs = defaultEnsembleLimits.joinSilenceMs } = ensemble.limits;
    const { longestMs } = this;
    if (this.isMixed) return longestMs;
    const isOneGone = this.#goneLeader !== null && this.#goneLeader !== this.#attempt.leader;
    const suspects = faultyVotersMax(view) - Number(isOneGone);
    const leftMs = (longestMs - this.#spentMs) / (isDialling ? 2 : 1);
    const shareMs = Math.max(leftMs / suspects, joinSilenceMs / Math.min(2, suspects));
    const hurryMs = joinSilenceMs * 2 ** Math.max(0, this.#elections - faultyVotersMax(view) - 1);
    return Math.min(
      this.#failures.all < suspects ? shareMs : longestMs,
      this.#deserters.size > 0 ? hurryMs : longestMs,
      longestMs,
    );
  }

  /** The silence that it bears from then on, ms. */
  get longestMs(): number {
    const { ensemble, config } = this.#member;
    const { initLimitTicks, syncLimitTicks } = ensemble;
    if (this.isMixed) return initLimitTicks * config.tickTimeMs;
    if (this.#deserters.has(this.#attempt.leader)) return 0;
    const ticks = this.#isSlow ? initLimitTicks : Math.min(initLimitTicks, syncLimitTicks);
    return ticks * config.tickTimeMs;
  }

  /** Whether a voter has voted without a claim, as ZooKeeper does. */
  get isMixed(): boolean {
    return this.#member.view.voters.some((sid) => this.#votes.get(sid)?.hasClaim === false);
  }

  /**
   * Whether the handshake is padded, so that a member with a wrong MTU fails before it leads. One
   * that fails again and again does without, because all members may have that fault.
   */
  get isPadding(): boolean {
    const { all, asLeader } = this.#failures;
    if (this.isMixed) return false;
    return this.#isLeading ? asLeader < 2 : all <= faultyVotersMax(this.#member.view) + 1;
  }

  /** Records the result of an election. */
  onAttempt(vote: Vote): void {
    if (vote.electionEpoch !== this.#attempt.electionEpoch) this.#elections++;
    this.#attempt = vote;
    this.#deserters.clear();
  }

  /** Records that a voter does not count for the attempt. */
  miss(sid: number): void {
    this.#deserters.add(sid);
  }

  /** Records that the attempt has failed after `elapsedMs`. */
  onAttemptFailed(elapsedMs: number): void {
    const { ensemble, config } = this.#member;
    this.#failures.all++;
    if (this.#isLeading) this.#failures.asLeader++;
    // The members begin an attempt a moment apart, and the first to give up ends it for all.
    if (elapsedMs >= 0.9 * ensemble.syncLimitTicks * config.tickTimeMs) this.#failures.long++;
  }

  /**
   * Records the end of a role that has served.
   *
   * @param unheardMs for how long no leader with a quorum had heard this member by then
   */
  onLeaderLost(unheardMs: number): void {
    // A leader that works is heard twice per tick.
    const wasSilent = unheardMs > this.#member.config.tickTimeMs;
    this.#failures = { all: 0, asLeader: 0, long: 0 };
    this.#elections = 0;
    this.#spentMs = wasSilent ? unheardMs : 0;
    this.#goneLeader = wasSilent && !this.#isLeading ? this.#attempt.leader : null;
  }

  /** Records the vote of a voter. A leader misses any voter, a learner only one that has left. */
  onVote(sid: number, { leader, state, electionEpoch, claimText }: Notification): void {
    const before = this.#votes.get(sid)?.leader;
    this.#votes.set(sid, { leader, hasClaim: claimText !== undefined });
    if (sid === this.#goneLeader) this.#goneLeader = null;
    const attempt = this.#attempt;
    const isNewRound = state === PeerState.looking && electionEpoch > attempt.electionEpoch;
    if (leader === attempt.leader && !isNewRound) this.#deserters.delete(sid);
    else if (before === attempt.leader || this.#isLeading) this.#deserters.add(sid);
  }

  get #isLeading(): boolean {
    return this.#attempt.leader === this.#member.ensemble.myId;
  }

  get #isSlow(): boolean {
    return this.#failures.long >= 2;
  }
}

/** Returns the number of voters that a majority can do without, but at least one. */
export function faultyVotersMax({ voters }: QuorumView): number {
  return Math.max(1, Math.floor((voters.length - 1) / 2));
}
