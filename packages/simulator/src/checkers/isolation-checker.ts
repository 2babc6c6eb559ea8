import { demand, type PeerFabric } from '@meerkat/world';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { Configurations } from './configurations.ts';

/**
 * Timeliness: a member that cannot reach its leader stops serving within `syncLimit` ticks, and so
 * does a leader that cannot reach a quorum or was removed. Checks the network from outside, twice
 * per tick.
 *
 * The time counts while the member runs, since a paused one answers nobody. It counts from the last
 * change of the blocked directions, because packets may pass at each change.
 */
export class IsolationChecker {
  readonly #members: readonly EnsembleMember[];
  readonly #configurations: Configurations;
  readonly #fabric: PeerFabric;
  readonly #patienceMs: number;
  /** By serving member: since when it is cut off, from which member, and in which direction. */
  readonly #since = new Map<EnsembleMember, { readonly ms: number; readonly cut: string }>();

  /** @param patienceMs the time within which a member must notice that it is isolated */
  constructor(
    members: readonly EnsembleMember[],
    configurations: Configurations,
    fabric: PeerFabric,
    patienceMs: number,
  ) {
    this.#members = members;
    this.#configurations = configurations;
    this.#fabric = fabric;
    this.#patienceMs = patienceMs;
  }

  /** @throws Violation when a member has been cut off for too long and serves */
  check(nowMs: number): void {
    for (const member of this.#members) {
      if (this.#members.length === 1 || member.config.ensemble === null) continue;
      const isCutOff = member.isServing && !member.isPaused && !this.#isInTouch(member);
      if (!isCutOff) {
        this.#since.delete(member);
        continue;
      }
      // A member that receives packets but cannot send learns it from the other side, unless that
      // one is cut off as well.
      const cut = this.#cutOf(member);
      const before = this.#since.get(member);
      const since = before?.cut === cut ? before : { ms: nowMs, cut };
      this.#since.set(member, since);
      demand(nowMs - since.ms <= this.#patienceMs, 'an isolated member stops serving', () => {
        return `${member.id} is ${member.role}, and cut off for ${nowMs - since.ms} ms`;
      });
    }
  }

  #isInTouch(member: EnsembleMember): boolean {
    const master = this.#masterOf(member);
    if (master !== undefined) return master.isServing && this.#areInTouch(member, master);
    if (member.role !== 'leading') {
      return this.#members.some(
        (each) => each.role === 'leading' && this.#areInTouch(member, each),
      );
    }
    // A leader that is no longer a voter must step down too.
    if (member.otherList === null && !this.#configurations.isVoter(member.id)) return false;
    const reached = this.#members.filter(
      (each) => each === member || (each.isUp && this.#areInTouch(member, each)),
    );
    return (member.otherList ?? this.#configurations).isQuorum(reached.map(({ id }) => id));
  }

  /** The blocked directions between a member and its leaders or followers. */
  #cutOf(member: EnsembleMember): string {
    const others =
      member.role === 'leading'
        ? this.#members.filter((each) => each.isVoter || this.#configurations.otherLists.length > 0)
        : [this.#masterOf(member) ?? this.#members.filter(({ role }) => role === 'leading')].flat();
    return others
      .flatMap(({ host }) => [
        `${host}>${this.#fabric.reaches(host, member.host)}`,
        `>${host}${this.#fabric.reaches(member.host, host)}`,
      ])
      .join();
  }

  /** Returns the follower that an observer follows. It is checked separately. */
  #masterOf(member: EnsembleMember): EnsembleMember | undefined {
    if (member.role !== 'observing' || member.config.ensemble?.observerMasterPort === 0) return;
    const id = member.replica?.member?.learnerMasterId ?? null;
    return this.#members.find((each) => each.id === id);
  }

  #areInTouch(a: EnsembleMember, b: EnsembleMember): boolean {
    return this.#fabric.reaches(a.host, b.host) && this.#fabric.reaches(b.host, a.host);
  }
}
