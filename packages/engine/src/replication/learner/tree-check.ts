/**
 * Decides what a learner does when its tree contradicts the digest of a committed transaction.
 *
 * The learner leaves before a client, an observer or a vote sees that tree, and asks the same
 * leader for a snapshot (`Member.onRoleEnded`). But the digest can be the wrong one. All learners
 * then see the difference, and no snapshot removes it. The first row that applies counts:
 *
 * ```text
 *  The learner                 when
 *  stays, and logs an error    it has left this leader before, and no digest has been equal since
 *                              its snapshot: the leader contradicts its own tree
 *  stays                       the leader runs ZooKeeper, and may have predicted the digest
 *                              wrongly; only until a digest still differs after syncLimit
 *  takes a snapshot            otherwise
 * ```
 *
 * A Meerkat leader compares each digest with its own tree, and steps down instead of committing a
 * wrong one. ZooKeeper goes on, and predicts correctly again once it has no transaction pending.
 */

import { asZxid, epochOf, formatZxid } from '@meerkat/protocol';
import type { Needs } from '../state/needs.ts';

type Context = Needs<'state' | 'applier' | 'voters' | 'contradicted'>;

/** A learner that has taken its leader's history. */
export interface CheckedLearner {
  readonly epoch: number;
  readonly isServing: boolean;
  readonly hasTakenSnapshot: boolean;
}

export class TreeCheck {
  readonly #context: Context;
  readonly #leader: number;
  /** The first transaction of the last difference, and when it was found. */
  #difference = { zxid: 0, sinceMs: 0 };
  /** The version of the root's ACL when the learner began to serve. */
  #rootAversion = 0;

  constructor(context: Context, leader: number) {
    this.#context = context;
    this.#leader = leader;
  }

  onServing(): void {
    const { znodes } = this.#context.state.tree;
    this.#rootAversion = znodes.aversion(znodes.findString('/'));
  }

  /** Whether the learner has to replace its tree. Call it when the tree is contradicted. */
  needsSnapshot(learner: CheckedLearner): boolean {
    const { applier, clock, runningClock, timeouts, contradicted } = this.#context;
    const isNew = applier.differingZxid !== this.#difference.zxid;
    if (isNew) this.#difference = { zxid: applier.differingZxid, sinceMs: clock.monotonicMs() };
    const isLeadersTree = learner.hasTakenSnapshot && applier.equalZxid === -1;
    if (isLeadersTree && contradicted?.leader === this.#leader) {
      if (isNew) this.#report(leaderIsWrongText);
      return false;
    }
    const isRecent = runningClock.ageMs(this.#difference.sinceMs) < timeouts.syncLimitMs;
    if (isRecent && this.#mayBeWrongPrediction(learner)) return false;
    this.#context.contradicted = { leader: this.#leader, epoch: learner.epoch };
    this.#report(snapshotText);
    return true;
  }

  /**
   * ZooKeeper predicts wrongly when the root gets a child together with data or an ACL. For any
   * other cause, a learner takes one snapshot in an epoch before it suspects the leader.
   */
  #mayBeWrongPrediction({ epoch, isServing, hasTakenSnapshot }: CheckedLearner): boolean {
    const { voters, state, contradicted } = this.#context;
    if (voters.get(this.#leader).runs !== 'zookeeper') return false;
    // A DIFF may have had a gap.
    if (!isServing && !hasTakenSnapshot) return false;
    const { znodes } = state.tree;
    const root = znodes.findString('/');
    const [mzxid, pzxid] = [znodes.mzxid(root), znodes.pzxid(root)];
    const hasData = epochOf(asZxid(mzxid)) === epoch;
    const hasAcl = isServing && znodes.aversion(root) !== this.#rootAversion;
    const hasChild = epochOf(asZxid(pzxid)) === epoch;
    return ((hasData || hasAcl) && hasChild) || contradicted?.epoch === epoch;
  }

  #report(consequence: string): void {
    const text = `the tree of this member differs from the digests of leader ${this.#leader} since transaction ${formatZxid(this.#difference.zxid)}. ${consequence}`;
    this.#context.notice('different tree', this.#leader, text);
  }
}

const snapshotText =
  'It serves no client until it has a snapshot of the leader, and sets its own files aside. Check ' +
  'the memory and the disk of this machine, and report the fault';
const leaderIsWrongText =
  'The tree is a snapshot of that leader, so the member goes on serving. Compare all members with ' +
  'meerkat doctor, then restart the leader';
