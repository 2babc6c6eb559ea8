/** Applies the deadlines of `liveness/` to a leader: to its learners, its quorum and its disk. */

import { assert } from '@meerkat/protocol';
import type { LeaderEndReason } from '../../base/role-end-reason.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import { type Deadline, earliest, quorumDeadline } from '../liveness/deadlines.ts';
import { DiskWait } from '../liveness/disk-wait.ts';
import { Timeline } from '../liveness/timeline.ts';
import type { Needs } from '../state/needs.ts';

type Context = Needs<'trust' | 'storage' | 'joinTimeout' | 'voters' | 'lease' | 'diskDeadline'>;

/** The leader that is watched. */
export interface WatchedLeader {
  readonly hasProposedEpoch: boolean;
  /** Whether a quorum still has to accept that epoch. */
  readonly isDiscovering: boolean;
  readonly isEstablished: boolean;
  readonly broadcast: { readonly committedBytes: number };
  /** A deadline has passed. The role has to end, or to finish. */
  onOverdue(reason: LeaderEndReason): void;
}

export class LeaderWatch {
  readonly diskWait: DiskWait;
  readonly #context: Context;
  readonly #master: LearnerMaster;
  readonly #leader: WatchedLeader;
  readonly #commits: Timeline;
  /** By voter: when its last link has ended. */
  readonly #leftMs = new Map<number, number>();
  /** Since when this leader waits for its quorum. */
  #sinceMs = 0;
  /** Until when that quorum has at least made progress. */
  #workedMs = 0;
  /** When that quorum has last been silent for `marginMs`, as in an outage of the network. */
  #outageMs = 0;
  /** Since when too few followers are connected; null while enough are. */
  #disconnectedMs: number | null = null;

  constructor(context: Context, master: LearnerMaster, leader: WatchedLeader) {
    this.#context = context;
    this.#master = master;
    this.#leader = leader;
    this.#commits = new Timeline(context.timeouts.syncLimitMs);
    this.diskWait = new DiskWait(context, master);
  }

  /** Gives the quorum its whole time for the next step towards serving. */
  beginStep(): void {
    const { clock, timeouts } = this.#context;
    // The first PING has no more time than the later ones.
    this.#sinceMs = clock.monotonicMs() - (this.#leader.isEstablished ? timeouts.marginMs : 0);
    this.diskWait.beginStep();
  }

  /** Acts on the deadlines that have passed, and returns the time until the next, ms. */
  check(): number {
    this.#master.disconnectOverdue();
    const { leftMs, reason } = this.#leader.isEstablished
      ? earliest(this.#servingDeadline(), this.#context.diskDeadline)
      : earliest(this.#joiningDeadline(), this.diskWait.deadline);
    if (leftMs <= 0) this.#leader.onOverdue(reason);
    return leftMs;
  }

  onDisconnected({ sid }: LearnerHandler): void {
    const { clock, runningClock, view } = this.#context;
    if (!view.isVoter(sid)) return;
    this.#leftMs.set(sid, clock.monotonicMs());
    runningClock.checkSoon();
  }

  /** Whether the followers are a quorum without this leader. */
  get #isReplaceable(): boolean {
    const { runningClock, timeouts, trust } = this.#context;
    // A voter that has just left may only have timed out, because this leader is slow.
    const left = [...this.#leftMs].filter(([, ms]) => runningClock.ageMs(ms) < timeouts.returnMs);
    const connected = this.#master.learners.map(({ sid }) => sid);
    return trust.canDoWithoutSelf([...connected, ...left.map(([sid]) => sid)]);
  }

  #joiningDeadline(): Deadline<LeaderEndReason> {
    const { storage, timeouts, joinTimeout, runningClock } = this.#context;
    // Followers store each step while their leader does. `DiskWait` limits that time.
    const isStoring = storage.files.isBusy && storage.files.busyMs < timeouts.initLimitMs;
    // A voter that fails and connects again must not keep this leader waiting forever.
    const heardMs = this.#quorumMs(({ sid, contact }) =>
      isStoring ? Infinity : this.#leftMs.has(sid) ? contact.progressMs : contact.heardMs,
    );
    // Progress counts only while its quorum is connected.
    const workedMs = heardMs === null ? 0 : Math.max(this.#workedMs, heardMs);
    this.#workedMs = Math.max(this.#sinceMs, workedMs);
    // A learner that stores the history reports only twice per tick.
    const isSyncing = !this.#leader.isDiscovering && heardMs !== null;
    const limitMs = isSyncing ? joinTimeout.longestMs : joinTimeout.limitMs();
    const code = this.#leader.hasProposedEpoch ? 'syncTimeout' : 'epochTimeout';
    return { leftMs: limitMs - runningClock.ageMs(this.#workedMs), reason: { code } };
  }

  #servingDeadline(): Deadline<LeaderEndReason> {
    const { clock, runningClock, timeouts, voters, ensemble, lease } = this.#context;
    const heardMs = this.#quorumMs(({ contact }) => contact.heardMs);
    const silentMs = runningClock.ageMs(heardMs ?? Number.NEGATIVE_INFINITY);
    if (silentMs > timeouts.marginMs) this.#outageMs = clock.monotonicMs();
    // After an outage, a PING may wait for TCP's backoff. Otherwise it waits behind data.
    const pingedMs = lease.pingedMs - (this.#outageMs < lease.pingedMs ? timeouts.marginMs : 0);
    const sinceMs = this.#quorumMs(({ contact }) => Math.min(pingedMs, contact.unackedMs));
    const workedMs = this.#quorumMs(({ contact }) => contact.workedMs);
    this.#sinceMs = Math.max(this.#sinceMs, sinceMs ?? 0, this.#busyMs());
    this.#workedMs = Math.max(this.#workedMs, workedMs ?? 0, this.#sinceMs);
    this.#disconnectedMs = sinceMs === null ? (this.#disconnectedMs ?? clock.monotonicMs()) : null;
    const health = {
      // An election is of no use if the others need this leader, so any progress will do then.
      waitedMs: runningClock.ageMs(this.#isReplaceable ? this.#sinceMs : this.#workedMs),
      silentMs,
      disconnectedMs: this.#disconnectedMs && runningClock.ageMs(this.#disconnectedMs),
      isGone: voters.haveReplaced(ensemble.myId, lease.pingedMs),
    };
    return quorumDeadline(health, timeouts);
  }

  /** Returns since when this leader has committed so much that it is busy, and not slow; else 0. */
  #busyMs(): number {
    const { clock, limits, timeouts } = this.#context;
    const { committedBytes } = this.#leader.broadcast;
    const busyBytes = (limits.busyBytesPerSecondMin * timeouts.syncLimitMs) / 1000;
    this.#commits.record(committedBytes, clock.monotonicMs());
    return committedBytes < busyBytes ? 0 : this.#commits.passedMs(committedBytes - busyBytes);
  }

  /** Returns the latest time that a quorum has reached, at most now; null if none is connected. */
  #quorumMs(timeOf: (link: LearnerHandler) => number): number | null {
    const { clock, ensemble, view, trust } = this.#context;
    const { isEstablished, isDiscovering } = this.#leader;
    const nowMs = clock.monotonicMs();
    const times = this.#master.learners
      .filter((link) => (isEstablished ? link.isFollowing : link.stage > LearnerStage.hello))
      .map((link) => ({ sid: link.sid, ms: Math.max(0, Math.min(nowMs, timeOf(link))) }))
      .sort((a, b) => b.ms - a.ms);
    assert(this.#sinceMs <= nowMs, 'a wait has begun in the past', this.#sinceMs);
    const sids = new Set<number>();
    for (const { sid, ms } of [{ sid: ensemble.myId, ms: nowMs }, ...times]) {
      if (!view.isQuorum(sids.add(sid))) continue;
      // A quorum may not be enough after a loss of data, or by an earlier list.
      if (isDiscovering ? trust.admit(sids) !== 'refused' : trust.isListKnown(sids)) return ms;
    }
    return null;
  }
}
