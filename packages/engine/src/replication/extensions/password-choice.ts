/** Decides, as the leader, whether session passwords are public (`session-passwords.ts`). */

import { LearnerStage } from '../learner-master/learner-handler.ts';
import type { JoiningLearner, Master } from '../state/extension.ts';
import type { Needs } from '../state/needs.ts';
import { type PasswordMembers, takesSecretPasswords } from './password-members.ts';

type Context = Needs<'state' | 'lease'>;

export class PasswordChoice {
  readonly #context: Context;
  readonly #members: PasswordMembers;
  readonly #master: Master;
  /**
   * The blocked members as of the last timer. Their links have been closed since, so they do not
   * get the new secret.
   */
  #removedCount: number;
  /** Until when the time of service has been counted for a change, ms. */
  #countedMs = 0;
  /** `SessionLease.pingedMs` as of the last timer. It stands still without a quorum. */
  #pingedMs: number | null = null;

  constructor(context: Context, members: PasswordMembers, master: Master) {
    this.#context = context;
    this.#members = members;
    this.#master = master;
    const { secret, removedCount, isPublic } = context.state.passwords.state;
    // An earlier leader may have given up on a dead member, whose last vote this one remembers.
    if (!isPublic) members.forgetPublic();
    this.#removedCount = secret === null ? this.#countRemoved() : removedCount;
  }

  /** Chooses the kind and the secret, and tells the learners before any later answer. */
  update(): void {
    this.#choose(0);
  }

  onServing(): void {
    this.#countedMs = this.#context.clock.monotonicMs();
  }

  /**
   * Like `update`, for each timer after `onServing`. It also counts the time of a change, and tells
   * the learners what is left. No client can return while this process is paused or has no quorum,
   * so that time does not count.
   */
  advance(): void {
    const { clock, timeouts, lease } = this.#context;
    const nowMs = clock.monotonicMs();
    const hasQuorum = lease.pingedMs !== this.#pingedMs;
    this.#choose(hasQuorum ? Math.min(nowMs - this.#countedMs, timeouts.pingMs) : 0);
    this.#countedMs = nowMs;
    this.#pingedMs = lease.pingedMs;
    this.#removedCount = this.#countRemoved();
  }

  /**
   * Whether a learner has to wait until the clients have public passwords. It does not if the
   * quorum needs it: no client would get one then, and all would lose their sessions.
   */
  holdsBack(link: JoiningLearner): boolean {
    const { state, view, ensemble } = this.#context;
    this.update();
    if (takesSecretPasswords(link) || state.passwords.areAllPublic) return false;
    const voters = this.#master.learners.filter(
      (each) => each.stage >= LearnerStage.promised && takesSecretPasswords(each),
    );
    return view.isQuorum([ensemble.myId, ...voters.map(({ sid }) => sid)]);
  }

  /** @param servedMs the time of service since the last call that had any */
  #choose(servedMs: number): void {
    const [{ state }, passwordMembers] = [this.#context, this.#members];
    const { passwords } = state;
    const announced = () => [passwords.state, passwords.leftMs, passwordMembers.expectedMs];
    const before = announced();
    if (servedMs > 0) {
      passwords.advance(servedMs);
      passwordMembers.advance(servedMs);
    }
    const learners = this.#master.learners.filter(({ stage }) => stage >= LearnerStage.promised);
    passwords.choose(passwordMembers.needPublic(learners), this.#removedCount);
    if (announced().some((each, at) => each !== before[at])) this.#master.announceHistory();
  }

  #countRemoved(): number {
    const { rules } = this.#context.state.rules.stored;
    return rules.filter(({ kind, client }) => kind === 'block' && client.startsWith('member:'))
      .length;
  }
}
