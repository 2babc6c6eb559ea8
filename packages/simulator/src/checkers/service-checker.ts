import { demand, type PeerFabric } from '@meerkat/world';
import type { Allowances } from '../allowances/allowances.ts';
import { fullDisk } from '../faults/disk-faults.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { patientLimitsOf } from '../members/rare-settings.ts';
import type { Configurations } from './configurations.ts';

/**
 * Checks that a working quorum serves: members that reach each other and no other members, and that
 * include a quorum with its data, must all serve within a time limit, despite faults elsewhere.
 * Checks the network from outside, twice per tick, and starts again after every change between
 * members.
 *
 * The promise assumes one configuration, and links that either work or are cut. It is not for a
 * member whose disk is damaged, full, or too slow for `initLimit`. `--liveness` checks partial and
 * permanent faults.
 */
export class ServiceChecker {
  readonly #members: readonly EnsembleMember[];
  readonly #configurations: Configurations;
  readonly #fabric: PeerFabric;
  readonly #allowances: Allowances;
  readonly #patienceMs: number;
  readonly #syncMsMax: number;
  /** When each member was last seen serving. */
  readonly #servedMs = new Map<EnsembleMember, number>();
  #state: readonly number[] = [];
  #sinceMs = 0;

  constructor(
    members: readonly EnsembleMember[],
    configurations: Configurations,
    fabric: PeerFabric,
    settings: Pick<EnsembleSettings, 'tickTimeMs' | 'rare'>,
    allowances: Allowances,
  ) {
    this.#allowances = allowances;
    this.#members = members;
    this.#configurations = configurations;
    this.#fabric = fabric;
    const { initLimitTicks, syncLimitTicks } = patientLimitsOf(settings);
    // An election and a synchronisation may fail, each after its limits. The next ones succeed.
    this.#patienceMs = 2 * (initLimitTicks + syncLimitTicks) * settings.tickTimeMs;
    this.#syncMsMax = (initLimitTicks * settings.tickTimeMs) / syncsToJoin;
  }

  /**
   * Restarts the deadline of all members: a leader that has used up the zxids of its epoch makes an
   * election necessary.
   */
  begin(nowMs: number): void {
    this.#sinceMs = nowMs;
  }

  /** @throws Violation when a member that could serve has not begun to */
  check(nowMs: number): void {
    // The simulation of liveness knows these faults, and demands more.
    if (this.#fabric.obstacles !== null) return this.begin(nowMs);
    const state = this.#currentState();
    if (state.some((value, i) => value !== this.#state[i]) || this.#isReconfiguring()) {
      this.#state = state;
      this.begin(nowMs);
    }
    for (const member of this.#members) if (member.isServing) this.#servedMs.set(member, nowMs);
    if (nowMs - this.#sinceMs <= this.#patienceMs) return;
    for (const member of this.#members) {
      // A member whose stream was cut connects again.
      if (nowMs - (this.#servedMs.get(member) ?? 0) <= this.#patienceMs) continue;
      // A member with a wrong disk may have to wait for an empty one.
      if (!member.isUp || member.isServing || member.isDamaged) continue;
      if (!this.#configurations.has(member.id) || !this.#isInEachList(member)) continue;
      // A member cannot take a snapshot from its leader while its disk is full.
      if (member.diskFault === fullDisk) continue;
      const group = this.#groupOf(member);
      demand(
        group === null ||
          !this.#canWork(group) ||
          (this.#needsSlowDisk(member, group) &&
            this.#allowances.allow('syncs-outlast-init-limit')),
        'a member that reaches a quorum serves',
        () => {
          const ids = group?.map(({ id }) => id).join();
          return `${member.id} is ${member.role} for ${nowMs - this.#sinceMs} ms, and reaches ${ids}`;
        },
      );
    }
  }

  /**
   * Whether a running member has another configuration than the committed one. A proposed one needs
   * a second quorum, and with an old one a member may know no address that is still in use.
   */
  #isReconfiguring(): boolean {
    const { version } = this.#configurations.inForce;
    return this.#members.some(({ id, replica }) => {
      const membership = replica?.member?.context.membership;
      if (membership === undefined) return false;
      if (membership.lastSeen.version > version) return true;
      return this.#configurations.has(id) && membership.current.version !== version;
    });
  }

  /** Describes everything that can prevent a member from serving. */
  #currentState(): number[] {
    const state: number[] = [];
    for (const member of this.#members) {
      const { isUp, lives, isPaused, diskDelayMs, syncMs, readMs, diskFault, host } = member;
      state.push(
        Number(isUp),
        lives,
        Number(isPaused),
        diskDelayMs,
        syncMs + readMs,
        // A disk has recovered only when the syncs from its slow time have run.
        syncMs === 0 ? member.disk.queuedSyncMs : 0,
        Number(diskFault === fullDisk),
      );
      for (const other of this.#members) state.push(this.#fabric.delayMs(host, other.host));
    }
    return state;
  }

  /**
   * Returns a member and all members that it reaches; null when one of these reaches only some of
   * the others.
   */
  #groupOf(member: EnsembleMember): readonly EnsembleMember[] | null {
    const up = this.#members.filter(({ isUp }) => isUp);
    const group = up.filter((other) => this.#isWhole(member, other));
    const isClean = group.every((one) =>
      up.every((other) =>
        group.includes(other) ? this.#isWhole(one, other) : this.#isCut(one, other),
      ),
    );
    return isClean ? group : null;
  }

  /** @param syncMsMax members with slower disks do not count */
  #canWork(group: readonly EnsembleMember[], syncMsMax = Infinity): boolean {
    const working = group.filter(
      ({ isDamaged, isEmpty, isPaused, diskDelayMs, diskFault }) =>
        !isDamaged && !isEmpty && !isPaused && diskDelayMs === 0 && diskFault !== fullDisk,
    );
    // Without all others, an empty voter cannot be told from one that has joined and lost its disk.
    const epochOf = ({ replica }: EnsembleMember): number =>
      replica?.member?.context.epochs.currentEpoch ?? 0;
    const areNewKnown = working.length === this.#members.length || !group.some(epochOf);
    const counted = working.filter((member) => {
      if (member.syncMs > syncMsMax) return false;
      return areNewKnown || epochOf(member) > 0 || !member.config.snapshot.dbAutocreate;
    });
    const ids = counted.filter((each) => this.#isInEachList(each)).map(({ id }) => id);
    const { otherLists } = this.#configurations;
    return [this.#configurations, ...otherLists].every((voters) => voters.isQuorum(ids));
  }

  /** Whether a member with a disk that is too slow for `initLimit` has to join first. */
  #needsSlowDisk(member: EnsembleMember, group: readonly EnsembleMember[]): boolean {
    if (member.syncMs > this.#syncMsMax) return true;
    return !group.some(({ isServing }) => isServing) && !this.#canWork(group, this.#syncMsMax);
  }

  /** While the lines differ, the promise is for the voters that all lists have. */
  #isInEachList({ id }: EnsembleMember): boolean {
    const { otherLists, voters } = this.#configurations;
    return otherLists.every((list) => list.has(id) && voters.has(id));
  }

  #isWhole({ host: a }: EnsembleMember, { host: b }: EnsembleMember): boolean {
    return this.#fabric.delayMs(a, b) === 0 && this.#fabric.delayMs(b, a) === 0;
  }

  #isCut({ host: a }: EnsembleMember, { host: b }: EnsembleMember): boolean {
    return !this.#fabric.reaches(a, b) && !this.#fabric.reaches(b, a);
  }
}

/** The syncs of a learner within `initLimit`: its log, a snapshot, the chain and its epoch. */
const syncsToJoin = 10;
