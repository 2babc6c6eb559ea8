/** Decides, as the leader, whether session passwords are public (`session-passwords.ts`). */
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import type { MemberContext } from '../state/member-context.ts';
import { takesSecretPasswords } from '../state/password-members.ts';

export class PasswordChoice {
  readonly #context: MemberContext;
  readonly #master: LearnerMaster;
  /**
   * The blocked members as of the last timer. Their links have been closed since, so they do not
   * get the new secret.
   */
  #removedCount: number;

  constructor(context: MemberContext, master: LearnerMaster) {
    this.#context = context;
    this.#master = master;
    const { secret, removedCount } = context.state.passwords.state;
    this.#removedCount = secret === null ? this.#countRemoved() : removedCount;
  }

  /**
   * Chooses the kind and the secret, and tells the learners before any later answer.
   *
   * @param servedMs the time for which a change has gone on since the last call
   */
  update(servedMs = 0): void {
    const { passwords } = this.#context.state;
    const before = passwords.state;
    const learners = this.#master.learners.filter(({ stage }) => stage >= LearnerStage.promised);
    passwords.advance(servedMs);
    passwords.choose(this.#context.passwordMembers.needPublic(learners), this.#removedCount);
    if (passwords.state !== before) this.#master.announceHistory();
    if (servedMs > 0) this.#removedCount = this.#countRemoved();
  }

  /**
   * Whether a learner has to wait until the clients have public passwords. It does not if the
   * quorum needs it: no client would get one then, and all would lose their sessions.
   */
  holdsBack(link: LearnerHandler): boolean {
    const { state, view, ensemble } = this.#context;
    this.update();
    if (takesSecretPasswords(link) || state.passwords.areAllPublic) return false;
    const voters = this.#master.learners.filter(
      (each) => each.stage >= LearnerStage.promised && takesSecretPasswords(each),
    );
    return view.isQuorum([ensemble.myId, ...voters.map(({ sid }) => sid)]);
  }

  #countRemoved(): number {
    const { rules } = this.#context.state.rules.stored;
    return rules.filter(({ kind, client }) => kind === 'block' && client.startsWith('member:'))
      .length;
  }
}
