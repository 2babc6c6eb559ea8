/**
 * Decides when a leader hands over to a follower with a higher `leaderPriority`. Elections know no
 * priorities, so votes stay ZooKeeper's.
 *
 * The follower has to have kept up for `preferredAfterMs`. A fault may show only while it leads, so
 * each handover to it within a day makes that time four times as long.
 */

interface Learner {
  readonly sid: number;
  readonly isFollowing: boolean;
  readonly addition: { readonly priority: number } | null;
  readonly contact: { readonly behindMs: number };
}

export class Preference {
  readonly #ownPriority: number;
  readonly #preferredAfterMs: number;
  /** By follower: the monotonic times of the recent handovers to it, ms. */
  readonly #handovers = new Map<number, number[]>();

  constructor(ownPriority: number, preferredAfterMs: number) {
    this.#ownPriority = ownPriority;
    this.#preferredAfterMs = preferredAfterMs;
  }

  /** Returns the follower that should lead instead of this member; null when there is none. */
  choose(learners: readonly Learner[], nowMs: number): number | null {
    const priorityOf = ({ addition }: Learner): number => addition?.priority ?? 0;
    const ready = learners.filter((learner) => {
      const waitMs = this.#preferredAfterMs * 4 ** this.#recent(learner.sid, nowMs).length;
      const hasKeptUp = learner.isFollowing && nowMs - learner.contact.behindMs >= waitMs;
      return hasKeptUp && priorityOf(learner) > this.#ownPriority;
    });
    return ready.sort((a, b) => priorityOf(b) - priorityOf(a))[0]?.sid ?? null;
  }

  onHandover(sid: number, nowMs: number): void {
    this.#handovers.set(sid, [...this.#recent(sid, nowMs), nowMs]);
  }

  #recent(sid: number, nowMs: number): number[] {
    return (this.#handovers.get(sid) ?? []).filter((ms) => nowMs - ms < dayMs);
  }
}

const dayMs = 24 * 60 * 60 * 1000;
