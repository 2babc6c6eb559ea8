import type { Extension, JoiningLearner, Master, MasterExtension } from '../state/extension.ts';
import type { Needs } from '../state/needs.ts';
import type { LeaderCapabilities } from '../wire/additions.ts';

/**
 * The members that can lead with Keeper's writes. A client asks once per connection what it may
 * send, and keeps its connection through an election. So the writes are offered only while every
 * voter can.
 *
 * A leader learns it from each learner that joins, and passes it on in its claim. The next leader
 * then also knows it of a voter that is down, usually its predecessor. Nothing is stored: a voter
 * of which nothing is known counts as one that cannot.
 */
export class KeeperMembers implements Extension {
  readonly inLearnerInfo: { readonly takesKeeperWrites: boolean };
  readonly #context: Needs<never>;
  #ids: ReadonlySet<number> = new Set();

  constructor(context: Needs<'state'>) {
    this.#context = context;
    this.inLearnerInfo = { takesKeeperWrites: context.config.keeperExtensions };
    // The voters include those of a proposed configuration.
    context.state.offersKeeperWrites = () =>
      context.view.voters.every((id) => id === context.ensemble.myId || this.#ids.has(id));
  }

  hearLeader(capabilities: LeaderCapabilities | null): void {
    this.#ids = new Set(capabilities?.keeperMembers);
  }

  forMaster(master: Master): MasterExtension {
    const { config, ensemble } = this.#context;
    if (!config.keeperExtensions) return { announce: () => ({}) };
    return {
      announce: () => ({ keeperMembers: [...new Set([ensemble.myId, ...this.#ids])] }),
      onJoining: (learner) => this.#hearLearner(learner, master),
    };
  }

  /** Records a learner and tells the others. Forgets the servers that have left. */
  #hearLearner({ sid, addition }: JoiningLearner, master: Master): void {
    const isAble = addition?.capabilities.takesKeeperWrites === true;
    if (isAble === this.#ids.has(sid)) return;
    // A reconfiguration may make any connected learner a voter.
    const isKnown = (id: number): boolean =>
      this.#context.view.member(id) !== null || master.learners.some((each) => each.sid === id);
    const others = [...this.#ids].filter((id) => id !== sid && isKnown(id));
    this.#ids = new Set(isAble ? [...others, sid] : others);
    master.announceHistory();
  }
}
