import type { Notification } from '../../election/index.ts';
import type { JoiningLearner as Learner } from '../state/extension.ts';
import type { Needs } from '../state/needs.ts';
import { parseClaimFields } from '../wire/history-claim.ts';

/**
 * The members that take secret session passwords (`session-passwords.ts`). Each says so in its
 * votes and when it joins. The votes also show an observer that follows through an observer master.
 *
 * A member that is down may run ZooKeeper, so the leader waits for that member, but only for the
 * longest session timeout. A restart takes less time, and a dead machine must not keep the
 * passwords public. A member that returns later waits until the passwords are public again.
 */
export class PasswordMembers {
  /**
   * The time of service for which a learner that needs public passwords is still expected, ms. One
   * outside the configuration is known only while it is connected, and each election disconnects
   * it. A learner takes this time from its leader.
   */
  expectedMs = 0;
  readonly #context: Context;
  /** The last word of each member. */
  readonly #takesSecret = new Map<number, boolean>();
  /** For how long this member has led since it heard of one that needs public passwords, ms. */
  #waitedMs = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  hearVote(sid: number, { claimText }: Notification): void {
    this.#hear(sid, parseClaimFields(claimText).takesSecretPasswords === true);
  }

  /**
   * Whether passwords have to be public. Null if that depends on a member or a learner that may
   * still come.
   *
   * @param learners those that have accepted the epoch. They need not be members
   */
  needPublic(learners: readonly Learner[]): boolean | null {
    const { config, ensemble, timeouts, view } = this.#context;
    for (const learner of learners) this.#hear(learner.sid, takesSecretPasswords(learner));
    const isWaiting = this.#waitedMs < config.maxSessionTimeoutMs;
    const words = [...view.current.config.members.keys()]
      .filter((id) => isWaiting && id !== ensemble.myId)
      .map((id) => this.#takesSecret.get(id));
    const hasPublicLearner = learners.some(
      (each) => each.hasPublicObserver || !takesSecretPasswords(each),
    );
    if (hasPublicLearner) this.#waitedMs = 0;
    if (config.publicSessionPasswords || words.includes(false)) return true;
    if (hasPublicLearner) {
      this.expectedMs = timeouts.syncLimitMs;
      return true;
    }
    return words.includes(undefined) || this.expectedMs > 0 ? null : false;
  }

  /** Forgets which members need public passwords. Each of them says so again when it joins. */
  forgetPublic(): void {
    for (const [sid, takesSecret] of this.#takesSecret)
      if (!takesSecret) this.#takesSecret.delete(sid);
  }

  /** Counts the time for which this leader has served. */
  advance(elapsedMs: number): void {
    this.expectedMs = Math.max(0, Math.floor(this.expectedMs - elapsedMs));
    this.#waitedMs += elapsedMs;
  }

  #hear(sid: number, takesSecret: boolean): void {
    if (this.#context.view.member(sid) === null) return;
    this.#takesSecret.set(sid, takesSecret);
    if (!takesSecret) this.#waitedMs = 0;
  }
}

export function takesSecretPasswords({ addition }: Learner): boolean {
  return addition?.capabilities.takesSecretPasswords === true;
}

type Context = Needs<never>;
