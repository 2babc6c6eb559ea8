/**
 * Waits until the Java followers have logged the proposals, before the leader ends their links on
 * purpose. ZooKeeper would drop those that wait for the disk (`java-logs.ts`). A Meerkat follower
 * completes its log by itself.
 */

import { formatZxid, type Zxid } from '@meerkat/protocol';
import type { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import { BoundedWait } from '../liveness/bounded-wait.ts';
import type { Needs } from '../state/needs.ts';

export class FollowerWait {
  readonly #context: Needs<never>;
  readonly #master: LearnerMaster;
  /** While it is not idle, `mustWait` has to be asked at the end of each turn. */
  readonly wait: BoundedWait = new BoundedWait();

  constructor(context: Needs<never>, master: LearnerMaster) {
    this.#context = context;
    this.#master = master;
  }

  /**
   * Whether a follower still has to log the proposals up to `zxid`. False at the latest
   * `followerWaitMsMax` after the first true.
   */
  mustWait(zxid: Zxid): boolean {
    const { followerWaitMsMax } = this.#context.limits;
    const learners = this.#master.learners;
    const behind = learners.filter((link) => link.isJava && this.#isBehind(link, zxid));
    if (behind.length > 0 && this.wait.continues(this.#context, followerWaitMsMax)) return true;
    for (const { sid } of behind) {
      const text =
        `follower ${sid} has not logged ${formatZxid(zxid)} within ${followerWaitMsMax} ms. If it runs ` +
        'ZooKeeper before 3.9.3, its log may get a gap, which only a Meerkat leader repairs. Check its disk';
      this.#context.notice('follower behind', sid, text);
    }
    this.wait.end();
    return false;
  }

  #isBehind(link: LearnerHandler, zxid: Zxid): boolean {
    // A follower answers PINGs while its disk is busy, so a silent one is probably gone.
    if (!link.isFollowing || !this.#master.isActive(link)) return false;
    return link.ackedZxid < zxid && link.syncedZxid < zxid;
  }
}
