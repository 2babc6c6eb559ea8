import type { Notification } from '../../election/index.ts';
import type { MemberServices } from '../liveness/member-services.ts';
import type { LearnerAddition } from '../wire/additions.ts';
import { parseClaimFields } from '../wire/history-claim.ts';

/**
 * The members that take secret session passwords (`session-passwords.ts`). Each says so in its
 * votes and when it joins. The votes also show an observer that follows through an observer master.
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

  constructor(context: Context) {
    this.#context = context;
  }

  hearVote(sid: number, { claimText }: Notification): void {
    this.#hear(sid, parseClaimFields(claimText).takesSecretPasswords === true);
  }

  /**
   * Whether passwords have to be public. Null if that depends on a member that has not been heard,
   * or on a learner that may return.
   *
   * @param learners those that have accepted the epoch. They need not be members
   */
  needPublic(learners: readonly Learner[]): boolean | null {
    const { config, ensemble, timeouts, view } = this.#context;
    for (const learner of learners) this.#hear(learner.sid, takesSecretPasswords(learner));
    const words = [...view.current.config.members.keys()]
      .filter((id) => id !== ensemble.myId)
      .map((id) => this.#takesSecret.get(id));
    if (config.publicSessionPasswords || words.includes(false)) return true;
    if (learners.some((each) => each.hasPublicObserver || !takesSecretPasswords(each))) {
      this.expectedMs = timeouts.syncLimitMs;
      return true;
    }
    return words.includes(undefined) || this.expectedMs > 0 ? null : false;
  }

  /** Counts the time for which this leader has served. */
  advance(elapsedMs: number): void {
    this.expectedMs = Math.max(0, Math.floor(this.expectedMs - elapsedMs));
  }

  #hear(sid: number, takesSecret: boolean): void {
    if (this.#context.view.member(sid) !== null) this.#takesSecret.set(sid, takesSecret);
  }
}

export function takesSecretPasswords({ addition }: Learner): boolean {
  return addition?.capabilities.takesSecretPasswords === true;
}

type Context = Pick<MemberServices, 'config' | 'ensemble' | 'timeouts' | 'view'>;

interface Learner {
  readonly sid: number;
  readonly addition: LearnerAddition | null;
  readonly hasPublicObserver: boolean;
}
