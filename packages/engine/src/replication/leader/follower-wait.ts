/**
 * Waits until the Java followers have logged the proposals, before the leader ends their links on
 * purpose. They would drop those that still wait for the disk (`java-logs.ts`). A Meerkat follower
 * completes its log by itself.
 */
import { assert, formatZxid, type Zxid } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import type { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import type { MemberContext } from '../state/member-context.ts';

export class FollowerWait implements TimerListener {
  readonly #context: MemberContext;
  readonly #master: LearnerMaster;
  #state: 'idle' | 'waiting' | 'overdue' = 'idle';
  #timer = 0;

  constructor(context: MemberContext, master: LearnerMaster) {
    this.#context = context;
    this.#master = master;
  }

  /** Whether `mustWait` has to be asked again at the end of each turn. */
  get isRunning(): boolean {
    return this.#state !== 'idle';
  }

  /**
   * Whether a follower still has to log the proposals up to `zxid`. False at the latest
   * `followerWaitMsMax` after the first true.
   */
  mustWait(zxid: Zxid): boolean {
    const { clock, limits } = this.#context;
    const { followerWaitMsMax } = limits;
    const learners = this.#master.learners.all();
    const behind = learners.filter((link) => link.isJava && this.#isBehind(link, zxid));
    if (behind.length > 0 && this.#state !== 'overdue') {
      if (this.#state === 'idle') this.#timer = clock.startTimer(followerWaitMsMax, this, 0);
      this.#state = 'waiting';
      return true;
    }
    for (const { sid } of behind) {
      const text =
        `follower ${sid} has not logged ${formatZxid(zxid)} within ${followerWaitMsMax} ms. If it runs ` +
        'ZooKeeper before 3.9.3, its log may get a gap, which only a Meerkat leader repairs. Check its disk';
      this.#context.notice('follower behind', sid, text);
    }
    this.close();
    return false;
  }

  /** Ends the wait. */
  close(): void {
    if (this.#state === 'waiting') this.#context.clock.cancelTimer(this.#timer);
    this.#state = 'idle';
  }

  onTimer(): void {
    assert(this.#state === 'waiting', 'the timer runs only during a wait');
    this.#state = 'overdue';
    this.#context.endTurn();
  }

  #isBehind(link: LearnerHandler, zxid: Zxid): boolean {
    // A follower answers PINGs while its disk is busy, so a silent one is probably gone.
    if (!link.isFollowing || !this.#master.isActive(link)) return false;
    return link.ackedZxid < zxid && link.syncedZxid < zxid;
  }
}
