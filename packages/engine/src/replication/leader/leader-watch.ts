/** Watches whether a leader is still of use: its quorum, its own disk, and preferred followers. */
import { assert } from '@meerkat/protocol';
import type { LeaderEndReason } from '../../base/role-end-reason.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import { Silence, type SilenceWatcher } from '../liveness/silence.ts';
import type { MemberContext } from '../state/member-context.ts';

/** The leader that is watched. */
export interface WatchedLeader {
  /** Whether a quorum still has to accept its epoch. */
  readonly isDiscovering: boolean;
  /** Monotonic time at which it began to serve, ms; 0 before. */
  readonly servingSinceMs: number;
  /** No quorum has shown a sign of life for too long. */
  onQuorumSilent(): void;
  /** Ends the role at once. */
  onFailed(reason: LeaderEndReason): void;
  /** Returns why it cannot; null when the handover has begun. */
  handOver(successor: number | null, reason: LeaderEndReason): string | null;
  finishThenEnd(reason: LeaderEndReason): void;
}

export class LeaderWatch implements SilenceWatcher {
  readonly silence: Silence;
  readonly #context: MemberContext;
  readonly #master: LearnerMaster;
  readonly #broadcast: { readonly committedBytes: number };
  readonly #leader: WatchedLeader;
  /** The broadcast's count at each half tick of the last `syncLimit`, the oldest first. */
  readonly #committedBytes: number[] = [];
  /** Half ticks in a row with a backlog. One alone can follow a pause of this process. */
  #lateHalfTicks = 0;
  /** By voter: when its link last ended, and when it last did after a silence, ms. */
  readonly #left = new Map<number, { readonly ms: number; readonly droppedMs: number }>();

  constructor(
    context: MemberContext,
    master: LearnerMaster,
    broadcast: { readonly committedBytes: number },
    leader: WatchedLeader,
  ) {
    this.#broadcast = broadcast;
    this.#context = context;
    this.#master = master;
    this.#leader = leader;
    this.silence = new Silence(context, this);
  }

  /**
   * See `SilenceWatcher`: the last time by which a quorum had answered, and logged what it had to.
   */
  heardMs(): number {
    const { clock, ensemble, storage, view, config } = this.#context;
    const nowMs = clock.monotonicMs();
    const isServing = this.#leader.servingSinceMs > 0;
    const links = this.#master.learners
      .all()
      .filter((link) => !isServing || this.#isBack(link, nowMs));
    // Followers store each step of joining while their leader does. `DiskWait` limits that time.
    const { isBusy, busyMs } = storage.files;
    const isStoring = !isServing && isBusy && busyMs < ensemble.initLimitTicks * config.tickTimeMs;
    const voters = links.map((link) => {
      return { sid: link.sid, aliveMs: isStoring ? nowMs : link.contact.workedMs };
    });
    voters.push({ sid: ensemble.myId, aliveMs: nowMs - (isStoring ? 0 : storage.busyMs) });
    const heard = new Set<number>();
    for (const { sid, aliveMs } of voters.sort((a, b) => b.aliveMs - a.aliveMs)) {
      heard.add(sid);
      if (view.isQuorum(heard) && (isServing || this.#isEnough(heard))) return aliveMs;
    }
    return Number.NEGATIVE_INFINITY;
  }

  /**
   * Whether a quorum is enough for the next step towards serving. It may not be after a loss of
   * data, or by an earlier list. Its leader would then keep the others from electing.
   */
  #isEnough(sids: ReadonlySet<number>): boolean {
    const { trust } = this.#context;
    return this.#leader.isDiscovering ? trust.admit(sids) !== 'refused' : trust.isListKnown(sids);
  }

  /** See `SilenceWatcher`. A learner that stores the history reports only twice per tick. */
  limitMs(): number {
    const { joinTimeout, ensemble, config } = this.#context;
    if (this.#leader.servingSinceMs > 0) return ensemble.syncLimitTicks * config.tickTimeMs;
    const isSyncing = !this.#leader.isDiscovering && Number.isFinite(this.heardMs());
    return isSyncing ? joinTimeout.longestMs : joinTimeout.limitMs();
  }

  onSilent(): void {
    this.#leader.onQuorumSilent();
  }

  /** @param countsProgress whether learners count that are still getting the history */
  hasQuorum(countsProgress = false): boolean {
    const { view, trust } = this.#context;
    const sids = this.syncedVoters();
    for (const { sid, progressReports } of this.#master.learners.all()) {
      if (countsProgress && progressReports > 0) sids.add(sid);
    }
    return view.isQuorum(sids) && trust.isListKnown(sids);
  }

  /** The servers whose history is durable up to NEWLEADER, including this member. */
  syncedVoters(): Set<number> {
    const synced = new Set([this.#context.ensemble.myId]);
    // An observer counts where the proposed configuration makes it a voter
    // (`Leader.waitForNewLeaderAck`), but only for NEWLEADER: it acknowledges no proposal.
    const isServing = this.#leader.servingSinceMs > 0;
    for (const { stage, sid, type } of this.#master.learners.all()) {
      if (stage >= LearnerStage.synced && (type === 'participant' || !isServing)) synced.add(sid);
    }
    return synced;
  }

  /**
   * Shortens the timeout, because a voter that backs off has a longer history, and may be needed.
   */
  onVoterAhead(sid: number): void {
    this.#context.joinTimeout.miss(sid);
    this.#context.runningClock.checkSoon();
  }

  onDisconnected(link: LearnerHandler): void {
    const { clock, config, view } = this.#context;
    const nowMs = clock.monotonicMs();
    const silentMs = nowMs - link.contact.workedMs;
    const wasSilent = silentMs >= this.limitMs() - config.tickTimeMs / 2;
    const droppedMs = wasSilent ? nowMs : this.#droppedMs(link.sid);
    if (view.isVoter(link.sid)) this.#left.set(link.sid, { ms: nowMs, droppedMs });
  }

  /**
   * Whether a learner has the history, and has not just been silent. With a wrong MTU, followers
   * get stuck and return in turns, and a quorum is always connected.
   */
  #isBack({ sid, stage }: LearnerHandler, nowMs: number): boolean {
    return stage >= LearnerStage.synced && nowMs - this.#droppedMs(sid) >= this.limitMs() / 2;
  }

  #droppedMs(sid: number): number {
    return this.#left.get(sid)?.droppedMs ?? Number.NEGATIVE_INFINITY;
  }

  /** Lets another member lead if this one's link or disk is slow, or a follower is preferred. */
  onHalfTick(): void {
    const { stuckDisk, preference, clock, ensemble, hold, lease } = this.#context;
    const count = this.#committedBytes.push(this.#broadcast.committedBytes);
    if (count > 2 * ensemble.syncLimitTicks) this.#committedBytes.shift();
    // Reports of sessions and of progress tell a backlog from a silence.
    const silentMs = clock.monotonicMs() - Math.max(lease.startMs, this.heardMs());
    const backlogMs = hold.unheardMs - silentMs;
    this.#lateHalfTicks = backlogMs > this.limitMs() / 5 ? this.#lateHalfTicks + 1 : 0;
    if (this.#isTooSlow) return this.#leader.onFailed({ code: 'leaderTooSlow' });
    if (stuckDisk !== null) {
      if (this.#leader.handOver(null, stuckDisk) !== null) this.#leader.finishThenEnd(stuckDisk);
      return;
    }
    const follower = preference.choose(this.#master.learners.all(), clock.monotonicMs());
    if (follower === null) return;
    const refusal = this.#leader.handOver(follower, { code: 'followerPreferred', follower });
    if (refusal === null) preference.onHandover(follower, clock.monotonicMs());
  }

  /**
   * Whether PINGs wait too long behind the data, as new writes do, and others could lead. The slow
   * link may be this leader's, so the followers need a part of `syncLimit` to learn of its end. A
   * leader that commits much is only busy.
   */
  get #isTooSlow(): boolean {
    const { hold, limits } = this.#context;
    const limitMs = this.limitMs();
    if (this.#lateHalfTicks < 2 || hold.unheardMs < 0.75 * limitMs) return false;
    const bytes = this.#broadcast.committedBytes - (this.#committedBytes[0] ?? 0);
    assert(this.#leader.servingSinceMs > 0 && bytes >= 0, 'only a leader that serves is too slow');
    const seconds = Math.min(hold.unheardMs, limitMs) / 1000;
    return bytes < limits.busyBytesPerSecondMin * seconds && this.isReplaceable;
  }

  /** Whether the followers are a quorum without this leader. */
  get isReplaceable(): boolean {
    const { clock, trust } = this.#context;
    const limitMs = this.limitMs();
    // A slow leader delays the voters that join it, and drops others.
    const left = [...this.#left].filter(([, { ms }]) => clock.monotonicMs() - ms < limitMs);
    const connected = this.#master.learners.all().map(({ sid }) => sid);
    return trust.canDoWithoutSelf([...connected, ...left.map(([sid]) => sid)]);
  }
}
