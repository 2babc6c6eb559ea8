/**
 * Checks the promise of liveness (`guarantees.md`). A seed chooses a healthy quorum, gives the
 * other members faults that never end, and demands writes within `syncLimit` and two seconds. All
 * checkers of safety run meanwhile, and clients that hold locks check the promises of sessions.
 * Other seeds make all or most members slow, and demand writes at their speed.
 */
import { defaultEnsembleConfig } from '@meerkat/engine';
import {
  demand,
  ProcessClock,
  pick,
  SeededRandom,
  type SimulatedPeerNetwork,
  Violation,
} from '@meerkat/world';
import { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { OtherLists } from '../ensemble/other-lists.ts';
import { healthyBytesPerMs, healthySyncMs, slowSeed } from '../faults/slowdowns.ts';
import { type EnsembleMember, electionPort, quorumPort } from '../members/ensemble-member.ts';
import {
  drawEarlyCommits,
  type EnsembleSettings,
  quietSettings,
} from '../members/ensemble-settings.ts';
import { Electorate } from '../model/electorate.ts';
import { drawLibrary, persistentClient } from './client-libraries.ts';
import { LockHolder } from './lock-holder.ts';
import { PermanentFaults } from './permanent-faults.ts';
import { reconfigure } from './reconfigure.ts';
import { requestsPerLargeWrite, Writer } from './writer.ts';

export class LivenessSimulation extends EnsembleWorld {
  /** The longest time without an acknowledged write, as a share of the promised one. */
  longestShare = 0;
  readonly #random: SeededRandom;
  /** Draws the slowdowns and the holders of locks. */
  readonly #slow: SeededRandom;
  readonly #isSlow: boolean;
  protected readonly faults: PermanentFaults;
  readonly #writers: readonly Writer[];
  readonly #network: SimulatedPeerNetwork;
  readonly #holders: LockHolder[] = [];
  readonly #boundMs: number;
  readonly #lists: OtherLists;

  /** @param overrides settings that are not drawn */
  constructor(seed: number, overrides: Partial<EnsembleSettings> = {}) {
    const random = new SeededRandom(seed);
    const drawn = { ...drawSettings(random), earlyCommits: drawEarlyCommits(seed) };
    super({ ...drawn, ...overrides }, random, { backsOff: true, resetMs: 20 });
    this.#random = random;
    this.#slow = new SeededRandom(seed + slowSeed);
    this.#isSlow = this.#slow.percent(50);
    const { syncLimitTicks } = { ...defaultEnsembleConfig, ...this.settings.rare?.ensemble };
    const syncLimitMs = syncLimitTicks * this.tickTimeMs;
    this.faults = new PermanentFaults(this, random, this.#isSlow ? this.#slow : null, syncLimitMs);
    this.#boundMs = syncLimitMs + 2000;
    this.#lists = new OtherLists(random, this);
    const network = this.fabric.networkOf('writers', new ProcessClock(this.clock));
    this.#network = network;
    this.#writers = this.members.map((member) => new Writer(this, network, member, random));
    for (const member of random.percent(25) ? this.members : []) {
      const { ensemble } = member.config;
      const leaderPriority = random.below(3);
      if (ensemble !== null)
        member.config = { ...member.config, ensemble: { ...ensemble, leaderPriority } };
    }
    this.logEvent(`seed ${seed}: ${JSON.stringify(this.settings)}`);
  }

  /** @throws Violation when a guarantee was broken */
  run(): void {
    const random = this.#random;
    for (const member of this.#belonging) this.start(member);
    this.untilAllServe();
    if (this.#slow.percent(50)) this.takeLocks();
    if (this.settings.spares > 0) reconfigure(this, random);
    else if (random.percent(25)) this.changeLists();
    this.fabric.obstacles = this.faults;
    this.faults.isProxied = random.percent(30);
    for (let steps = random.below(4); steps > 0; steps--) this.#disturb();
    this.#writeFor(random.below(3000));
    const kind = this.#isSlow ? this.#slow.below(100) : 50;
    if (kind < 20) this.#slowAllDown();
    else if (kind >= 90) this.#slowCandidateDown();
    else if (kind >= 80) this.#slowMajorityDown();
    else this.#harmMinority();
    this.#heal();
  }

  get #belonging(): EnsembleMember[] {
    return this.members.filter(({ id }) => this.configurations.has(id));
  }

  get #doListsDiffer(): boolean {
    return this.members.some(({ otherList }) => otherList !== null);
  }

  /** The voters that each list has which may be in force. */
  get #commonVoters(): EnsembleMember[] {
    const { possible } = this.configurations;
    return this.members.filter(({ id }) => possible.every((voters) => voters.has(id)));
  }

  #isQuorum(members: readonly EnsembleMember[]): boolean {
    const ids = members.map(({ id }) => id);
    return this.configurations.possible.every((voters) => voters.isQuorum(ids));
  }

  /**
   * Starts some members with other lines, in a partition or beside a fault that passes. They keep
   * the lines, unless the promise would then not hold without any fault.
   */
  protected changeLists(): void {
    this.#writeFor(100);
    const changed = this.#lists.change(this.#random.percent(50));
    const others = this.members.filter((each) => !changed.includes(each));
    if (this.#random.percent(50)) this.#separate(changed, others);
    for (const member of changed) this.start(member);
    this.#writeFor(this.#random.below(this.#boundMs));
    this.#disturb();
    if (!this.#isQuorum(this.#commonVoters)) {
      this.#lists.takeBack(changed);
      for (const member of changed) this.start(member);
      this.untilAllServe();
      this.#lists.forget();
    }
    this.untilAllServe();
  }

  #harmMinority(): void {
    const random = this.#random;
    const healthy = this.#strikeOutsideOfQuorum();
    this.#burst();
    this.demandWrites(healthy);
    // A fault of a follower may show only at the next election.
    for (let steps = 1 + random.below(2); steps > 0; steps--) {
      this.#shake(healthy);
      this.#burst();
      this.demandWrites(healthy);
    }
  }

  /** Ends the leader of an idle ensemble, whose likely successor has a slow disk. */
  #slowCandidateDown(): void {
    this.untilAllServe();
    const { leader } = this;
    const candidate = this.#commonVoters.findLast((each) => each !== leader);
    const healthy = this.#commonVoters.filter((each) => each !== candidate);
    if (!leader || !candidate || !this.#isQuorum(healthy)) return this.#harmMinority();
    this.faults.faulty.add(candidate);
    this.faults.slowDown([candidate], 'syncs slowly');
    this.#writeFor(idleMs, []);
    this.#restart(leader);
    this.demandWrites(healthy);
  }

  /** Slows disks until the fast ones are one short of a quorum. */
  #slowMajorityDown(): void {
    this.untilAllServe();
    const followers = this.#commonVoters.filter((each) => each !== this.leader);
    // The likely successors come last, so they are either all slow or all fast.
    if (this.#slow.percent(50)) followers.reverse();
    const fast = followers.filter((_, index) => !this.#isQuorum(followers.slice(0, index + 1)));
    const slow = this.members.filter((each) => !fast.includes(each));
    this.faults.slowDown(slow, 'syncs slowly');
    this.#demandSlowElection();
  }

  #slowAllDown(): void {
    this.untilAllServe();
    this.faults.slowDown(this.members);
    this.#demandSlowElection();
  }

  /** Ends the leader, and demands that slow members elect within a number of their steps. */
  #demandSlowElection(): void {
    const stepsMs =
      (slowElectionSteps + (this.#doListsDiffer ? newListSteps : 0)) *
      healthySyncMs *
      this.faults.slowestFactor;
    const leader = this.leader ?? pick(this.#random, this.#belonging);
    const crashedMs = this.nowMs();
    this.crash(leader, 'kill');
    if (!this.#isQuorum(this.#commonVoters.filter(({ isUp }) => isUp))) {
      this.start(leader);
      const hasStarted = (): boolean => (leader.replica?.member?.leaderWait ?? null) !== null;
      // A start syncs each file that it inherits.
      this.runUntil(hasStarted, 10 * stepsMs, 'a slow member starts', () => this.describeMembers());
    }
    const beganMs = this.nowMs();
    // An answer may be on its way.
    this.#writeFor(100);
    const isServed = (): boolean =>
      (this.leader?.roleSinceMs ?? 0) > crashedMs &&
      this.#writers.some(({ succeededMs }) => succeededMs.any > (this.leader?.roleSinceMs ?? 0));
    while (!isServed()) {
      this.#writeFor(stepMs);
      const waitedMs = this.nowMs() - beganMs;
      demand(waitedMs <= this.#boundMs + stepsMs, 'a slow majority serves at its speed', () => {
        return `after ${waitedMs} ms: ${this.describeMembers()}`;
      });
    }
    if (this.faults.slowUnderLoad.size > 0) return;
    // A member waits for its disk at its start.
    const waited = this.members.find((each) => each !== leader && each.wasPausedSince(beganMs));
    demand(waited === undefined, 'no thread waits for a sync', () => `that of ${waited?.id} does`);
  }

  /** Gives each member two clients that hold locks. One of them can reach no other member. */
  protected takeLocks(): void {
    const random = this.#slow;
    const elsewhere = (last: EnsembleMember): EnsembleMember => {
      const healthy = this.members.filter((each) => each.isServing && this.#isWell(each));
      if (healthy.length === 0) return last;
      const index = random.below(healthy.length);
      // Libraries try the members in turn, so none tries the same one twice in a row.
      return healthy[healthy[index] === last ? (index + 1) % healthy.length : index] ?? last;
    };
    for (const member of this.members.filter(({ isServing }) => isServing)) {
      for (const canMove of [true, false]) {
        const timeoutMs = pick(random, [2, 2, 3, 5, 10, 20]) * this.tickTimeMs;
        // The usual libraries send a ping after a third. The promise allows a half.
        const pingMs = random.percent(50) ? timeoutMs / 3 : timeoutMs / 2 - 2 * stepMs;
        const timing =
          canMove || random.percent(50)
            ? persistentClient(timeoutMs, pingMs)
            : drawLibrary(random, timeoutMs, 1);
        const holder = new LockHolder(
          this,
          this.#network,
          member,
          timing,
          canMove ? elsewhere : () => member,
        );
        holder.onSessionLost = (text) =>
          demand(!canMove, 'a live client keeps its session', () => text);
        this.#holders.push(holder);
      }
    }
    this.#stepHolders();
    this.#writeFor(1000 + random.below(2000));
  }

  #stepHolders(): void {
    for (const holder of this.#holders) holder.step();
    if (this.#holders.length > 0) this.after(stepMs, () => this.#stepHolders());
  }

  /** Whether a member has no fault, and reaches its leader through a master without one. */
  #isWell(member: EnsembleMember): boolean {
    const { fabric, leader, members } = this;
    if (this.faults.faulty.has(member)) return false;
    const masterId = member.replica?.member?.learnerMasterId;
    const master = members.find(({ id }) => id === masterId) ?? leader;
    if (master === undefined || master === member) return true;
    if (master !== leader && !this.#isWell(master)) return false;
    // Followers can wait on forgotten streams until `syncLimit` while their leader goes on: if it
    // is a quorum alone, or if their lines differ (`guarantees.md`).
    const isForgotten = this.faults.isForgottenSince(quorumPort, member.roleSinceMs);
    if (leader !== undefined && leader !== member && isForgotten) {
      if (this.#isQuorum([leader])) return false;
      if (this.#doListsDiffer && this.allowances.allow('late-vote-with-other-lines')) return false;
    }
    return fabric.reaches(member.host, master.host) && fabric.reaches(master.host, member.host);
  }

  /** Lets one client write as much as the slowest link passes in up to 40 seconds. */
  #burst(): void {
    const random = this.#random;
    const { slowestFactor } = this.faults;
    if (slowestFactor === 1 || random.percent(30)) return;
    const bytes = Math.min(
      burstBytesMax,
      (random.below(40_000) * healthyBytesPerMs) / slowestFactor,
    );
    const count = pick(random, [1, 3, 30]);
    this.logEvent(`a client sends ${count} writes of ${Math.ceil(bytes / count)} bytes`);
    pick(random, this.#writers).burst(count, Math.ceil(bytes / count));
  }

  /** Causes a fault that passes, so that the permanent ones meet members in any state. */
  #disturb(): void {
    const random = this.#random;
    const member = (random.percent(50) ? this.leader : undefined) ?? pick(random, this.#belonging);
    const others = this.members.filter(() => random.percent(70));
    const isCrash = random.percent(50);
    this.logEvent(`${member.id} is ${isCrash ? 'down' : 'partitioned'} for a while`);
    if (isCrash) this.crash(member, 'kill');
    else this.#separate([member], others);
    this.#writeFor(random.below(2 * this.#boundMs));
    this.fabric.heal();
    if (!member.isUp) this.start(member);
  }

  #separate(some: readonly EnsembleMember[], others: readonly EnsembleMember[]): void {
    for (const one of some) {
      for (const { host } of others) {
        this.fabric.setBlocked(one.host, host, true);
        this.fabric.setBlocked(host, one.host, true);
      }
    }
  }

  /** Returns the healthy quorum. More often than not, the leader is outside of it. */
  #strikeOutsideOfQuorum(): EnsembleMember[] {
    const random = this.#random;
    let healthy = this.#commonVoters;
    const faultyMax = Math.floor((healthy.length - 1) / 2);
    for (let left = faultyMax - Number(random.percent(20)); left > 0; left--) {
      const leader = healthy.find((each) => each === this.leader && random.percent(60));
      // Of equal histories, the highest id is elected.
      const member = leader ?? (random.percent(50) ? healthy.at(-1) : pick(random, healthy));
      const rest = healthy.filter((each) => each !== member);
      if (member === undefined || !this.#isQuorum(rest)) continue;
      healthy = rest;
      this.inject(() => this.faults.strike(member));
      if (random.percent(20)) this.inject(() => this.faults.strike(member));
    }
    // An observer, or a voter of only some lists.
    const other = this.#belonging.find((each) => !this.#commonVoters.includes(each));
    if (other !== undefined && random.percent(30)) this.inject(() => this.faults.strike(other));
    if (random.percent(40)) this.#forget(electionPort);
    return healthy;
  }

  /** Makes an election necessary, and leaves the quorum healthy. */
  #shake(healthy: readonly EnsembleMember[]): void {
    const random = this.#random;
    if (random.percent(40)) this.#forget(electionPort);
    if (random.percent(30)) return this.#forget(quorumPort);
    const member = this.leader ?? pick(random, healthy);
    if (healthy.includes(member) && random.percent(25)) {
      this.logEvent(`${member.id} is told to step down`);
      return this.inject(() => member.replica?.member?.stepDown(null));
    }
    if (this.faults.faulty.has(member)) return this.inject(() => this.faults.strike(member));
    // A slow member is elected only if it has had the time to catch up.
    if (this.#isSlow && this.#slow.percent(50)) this.#writeFor(idleMs, []);
    this.#restart(member);
  }

  #restart(member: EnsembleMember): void {
    this.crash(member, 'kill');
    this.#writeFor(this.#random.below(this.#random.percent(50) ? 50 : 3000));
    this.start(member);
  }

  #forget(port: number): void {
    this.logEvent(`the network forgets all streams to port ${port}`);
    this.faults.forget(port);
  }

  /**
   * Demands a write at a healthy voter within the bound after each other one, until the ensemble
   * has been steady for as long. A wrong MTU shows only at a large write, so each faulty member may
   * delay that one once. A slow link or processor shows only under load, so the time begins again
   * when such a member is first elected, since its followers may have to copy its data, and when it
   * first serves. It may stay while it answers each request in time, also those for a session or a
   * linearizable read (`design.md`).
   */
  protected demandWrites(healthy: readonly EnsembleMember[]): void {
    const writers = this.#writers.filter(({ member }) => healthy.includes(member));
    const beganMs = this.nowMs();
    const largeBoundMs = (this.faults.faulty.size + 2) * this.#boundMs;
    const lastMs = (kind: 'any' | 'large'): number =>
      Math.max(beganMs, ...writers.map(({ succeededMs }) => succeededMs[kind]));
    const steadyMs = (): number => Math.max(beganMs, this.leader?.roleSinceMs ?? this.nowMs());
    const unproved = new Set(this.faults.slowUnderLoad);
    const unelected = new Set(unproved);
    const boundMs = this.#boundMs;
    let slowLeadsMs = 0;
    /** The last answer to a slow leader's own client. A follower's client waits twice as long. */
    let ownMs = 0;
    /** The first write that a leader with a hung disk has answered. */
    let unloggedMs = Infinity;
    let hasNeededSlow = false;
    while (lastMs('large') < steadyMs() + boundMs || unloggedMs < Infinity) {
      this.#writeFor(stepMs);
      hasNeededSlow ||= this.#isSlowMemberNeeded(healthy);
      const nowMs = this.nowMs();
      for (const member of unelected)
        if (member.replica?.member?.leaderId === member.id && unelected.delete(member))
          slowLeadsMs = Math.max(slowLeadsMs, member === this.leader ? 0 : nowMs);
      if (this.leader && unproved.delete(this.leader)) slowLeadsMs = this.leader.roleSinceMs;
      if (this.leader && this.faults.slowUnderLoad.has(this.leader)) {
        slowLeadsMs = Math.max(slowLeadsMs, ...writers.map(({ answeredMs }) => answeredMs));
        ownMs = this.#writers.find(({ member }) => member === this.leader)?.answeredMs ?? 0;
      }
      const sinceMs = Math.max(lastMs('any'), slowLeadsMs);
      const waitedMs = nowMs - Math.max(sinceMs, Math.min(ownMs, sinceMs + boundMs));
      this.longestShare = Math.max(this.longestShare, waitedMs / boundMs);
      // A slow leader has the bound for each request.
      const slowMs = slowLeadsMs > lastMs('large') ? requestsPerLargeWrite * boundMs : 0;
      if (this.leader?.isPaused !== false || this.leader.diskDelayMs === 0) unloggedMs = Infinity;
      else if (lastMs('any') > steadyMs() + 100) unloggedMs = Math.min(unloggedMs, lastMs('any'));
      const [broken] =
        Object.entries({
          'a healthy quorum takes writes in time': waitedMs <= boundMs,
          'a healthy quorum takes large writes': nowMs - lastMs('large') <= largeBoundMs + slowMs,
          'a leader whose disk hangs gives way': nowMs - unloggedMs <= boundMs,
          'the leadership comes to rest': steadyMs() - beganMs <= 3 * largeBoundMs,
        }).find(([, holds]) => !holds) ?? [];
      if (broken === undefined) continue;
      if (hasNeededSlow && this.allowances.allow('leader-needs-slow-member')) return;
      throw new Violation(broken, `after ${waitedMs} ms: ${this.describeMembers()}`);
    }
  }

  /**
   * A leader that is cut off from a part of the quorum stays, even if it is slow or needs a slow
   * follower (`design.md`).
   */
  #isSlowMemberNeeded(healthy: readonly EnsembleMember[]): boolean {
    const { leader, fabric } = this;
    if (leader === undefined) return false;
    const isReached = ({ host, isServing }: EnsembleMember): boolean =>
      (isServing || !this.faults.hasWrongMtu(leader)) &&
      fabric.reaches(host, leader.host) &&
      fabric.reaches(leader.host, host);
    const reached = healthy.filter(isReached);
    const slow = [...this.faults.slow].filter((each) => each.isServing && isReached(each));
    const fast = slow.includes(leader) ? reached : [leader, ...reached];
    return !this.#isQuorum(fast) && this.#isQuorum([...fast, ...slow]);
  }

  #writeFor(ms: number, writers = this.#writers): void {
    for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
      for (const writer of writers) writer.step();
      this.runFor(stepMs);
    }
  }

  /** Ends all faults. All members must then have the same history. */
  #heal(): void {
    this.logEvent('the faults end');
    for (const client of [...this.#writers, ...this.#holders.splice(0)]) client.close();
    this.faults.endSlowdowns();
    for (const member of this.faults.faulty) {
      this.crash(member, 'power');
      member.diskDelayMs = 0;
    }
    this.fabric.obstacles = null;
    this.fabric.heal();
    this.#lists.takeBack(this.members);
    for (const member of this.#belonging) if (!member.isUp) this.start(member);
    this.untilAllServe();
    const areDisksIdle = (): boolean => this.members.every(({ replica }) => !replica?.diskBusyMs);
    this.runUntil(areDisksIdle, 2 * this.#boundMs, 'the slow syncs end', () => '');
    this.#demandHandover();
    for (let count = -1; count !== this.agreed.length; this.runFor(this.tickTimeMs)) {
      count = this.agreed.length;
      this.untilAllServe();
    }
    this.checkEnd();
  }

  /** Demands that a leader without faults finds a successor, which serves without an election. */
  #demandHandover(): void {
    // A leader refuses while a removed member still follows it.
    for (const member of this.members)
      if (!this.configurations.has(member.id)) this.crash(member, 'kill');
    this.runFor(this.#boundMs);
    this.untilAllServe();
    const { leader } = this;
    const others = this.#belonging.filter((each) => each.isVoter && each !== leader);
    const canLead = ({ id }: EnsembleMember): boolean =>
      this.configurations.inForce.groups?.get(id)?.weight !== 0;
    if (!others.some(canLead)) return;
    this.logEvent(`${leader?.id} is told to step down`);
    this.inject(() => leader?.replica?.member?.stepDown(null));
    const isReplaced = (): boolean => this.leader !== undefined && this.leader !== leader;
    this.runUntil(isReplaced, handoverMsMax, 'a handover has a successor', () =>
      this.describeMembers(),
    );
  }

  /**
   * Waits for all members. While their lines differ, it waits for the voters of all lists, except
   * those whose own lines lack the leader, or have a quorum that does not serve (`guarantees.md`).
   */
  protected untilAllServe(): void {
    const haveOneList = !this.#doListsDiffer;
    const members = haveOneList ? this.#belonging : this.#commonVoters;
    const mayWait = ({ otherList }: EnsembleMember): boolean => {
      const { leader, configurations } = this;
      const list = otherList ?? new Electorate(configurations.inForce);
      const absent = [...list.ids].filter(
        (id) => !this.members.some((each) => each.id === id && each.isServing),
      );
      return leader !== undefined && (!list.has(leader.id) || list.isQuorum(absent));
    };
    const areAllServing = (): boolean =>
      members.every((member) => member.isServing || (!haveOneList && mayWait(member)));
    const describe = (): string => this.describeMembers();
    this.runUntil(areAllServing, 2 * this.#boundMs, 'all members serve without faults', describe);
  }
}

/** Keeps the defaults that the promise assumes, and draws what it does not depend on. */
function drawSettings(random: SeededRandom): EnsembleSettings {
  const separateLogs = random.percent(50);
  const [observers, spares] = [pick(random, [0, 0, 0, 1, 2]), random.percent(20) ? 2 : 0];
  const [initLimitTicks, syncLimitTicks] = [pick(random, [10, 300]), pick(random, [2, 5, 5, 10])];
  return {
    ...quietSettings,
    voters: pick(random, [3, 3, 3, 4, 5, 5, 5, 7]),
    observers,
    observerMasters: observers > 0 && random.percent(50),
    spares,
    // It asks for the reconfigurations.
    clients: 1,
    linearizableReads: random.percent(25),
    keeperExtensions: random.percent(25),
    tickTimeMs: pick(random, [1000, 2000]),
    latencyMs: [1, 1 + random.below(10)],
    diskLatencyMs: random.below(3) / 4,
    separateLogs,
    onlyLogsGetSlow: separateLogs,
    electionHoldMs: defaultEnsembleConfig.electionHoldMs,
    rare: { ensemble: { initLimitTicks, syncLimitTicks } },
  };
}

/** The interval in which the writers act, ms. */
const stepMs = 20;
/** The time for two of the slowest syncs, ms. */
const idleMs = 6000;
const burstBytesMax = 400_000;
/** The syncs in a row of an election and a write, where each directory runs one at a time. */
const slowElectionSteps = 8;
/** The further syncs of a leader with other `server.N` lines (`design.md`). */
const newListSteps = 3;
/** The round trips and syncs of a new epoch, at the longest latency, and none of an election. */
const handoverMsMax = 250;
