import type { MemberServices } from '../liveness/member-services.ts';
import type { LearnerAddition } from '../wire/additions.ts';

/**
 * The members that can lead with Keeper's writes. A client asks once per connection what it may
 * send, and keeps its connection through an election. So the writes are offered only while every
 * voter can.
 *
 * A leader learns it from each learner that joins, and passes it on in its claim. The next leader
 * then also knows it of a voter that is down, usually its predecessor. Nothing is stored: a voter
 * of which nothing is known counts as one that cannot.
 */
export class KeeperMembers {
  readonly #context: MemberServices;
  #ids: ReadonlySet<number> = new Set();

  constructor(context: MemberServices) {
    this.#context = context;
  }

  /** Whether all other voters can, including those of a proposed configuration. */
  get hasAllVoters(): boolean {
    const { view, ensemble } = this.#context;
    return view.voters.every((id) => id === ensemble.myId || this.#ids.has(id));
  }

  /** The members that a leader names to its learners; none without `keeperExtensions`. */
  get announced(): number[] | undefined {
    const { config, ensemble } = this.#context;
    return config.keeperExtensions ? [...new Set([ensemble.myId, ...this.#ids])] : undefined;
  }

  /** Takes over the members that a leader has named. */
  hearLeader(ids: readonly number[] = []): void {
    this.#ids = new Set(ids);
  }

  /**
   * Records a learner that joins, and forgets the servers that have left.
   *
   * @param learners all connected learners, which a reconfiguration may make voters
   * @returns whether this is news for the other learners
   */
  hearLearner({ sid, addition }: Learner, learners: readonly Learner[]): boolean {
    const { config, view } = this.#context;
    const isAble = addition?.capabilities.takesKeeperWrites === true;
    if (!config.keeperExtensions || isAble === this.#ids.has(sid)) return false;
    const others = [...this.#ids].filter(
      (id) => id !== sid && (view.member(id) !== null || learners.some((each) => each.sid === id)),
    );
    this.#ids = new Set(isAble ? [...others, sid] : others);
    return true;
  }
}

interface Learner {
  readonly sid: number;
  readonly addition: LearnerAddition | null;
}
