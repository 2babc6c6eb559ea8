/**
 * Simulates an ensemble and its clients in one process, in virtual time: production replicas and
 * the client library's core, under faults. The seed determines the ensemble, the requests and the
 * faults. After a period with faults there is one without, in which every client must be served.
 */

import { SeededRandom } from '@meerkat/world';
import { drawOldCounters } from '../clients/edge-requests.ts';
import { GreedyWorkload, smallWrite } from '../clients/greedy-workload.ts';
import { KeeperWorkload } from '../clients/keeper-workload.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import { Workload } from '../clients/workload.ts';
import { checkNothingLeft } from '../deadlines/leftovers.ts';
import { earlyCommitFaults } from '../faults/early-commit-faults.ts';
import { electionFaults } from '../faults/election-faults.ts';
import { FaultSchedule } from '../faults/fault-schedule.ts';
import { javaFaults } from '../faults/java-faults.ts';
import { moveOracle, type OracleHost } from '../faults/oracle-faults.ts';
import { drawHours } from '../faults/process-faults.ts';
import { purgeFiles } from '../faults/purge.ts';
import { slowFaults, slowSeed } from '../faults/slowdowns.ts';
import { type DrawnLimits, drawLimits } from '../members/drawn-limits.ts';
import { drawStorage, plainStorage } from '../members/drawn-storage.ts';
import { drawTuning } from '../members/drawn-tuning.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import {
  drawEarlyCommits,
  drawHoldMs,
  drawJavaIds,
  drawPair,
  drawSettings,
  drawSpares,
  type EnsembleSettings,
} from '../members/ensemble-settings.ts';
import { drawRareSettings, patientLimitsOf } from '../members/rare-settings.ts';
import { superCredentials, superDigest } from '../model/model-reconfig.ts';
import { intMax } from '../model/model-tree.ts';
import { credentials, digestId } from '../model/random-requests.ts';
import { AimedFaults, type AimedHost } from './aimed-faults.ts';
import { EnsembleWorld } from './ensemble-world.ts';
import { checkFlood } from './flood.ts';
import { outlastSession } from './held-session-fault.ts';
import { checkPasswords } from './intruders.ts';
import { LostFiles } from './lost-files.ts';
import { MembershipChanges } from './membership-changes.ts';
import { OperatorSteps } from './operator-steps.ts';
import { ReplacedDisks } from './replaced-disks.ts';

/** The result of a simulation. */
export interface EnsembleReport {
  readonly seed: number;
  readonly members: number;
  readonly clients: number;
  /** Virtual time, ms. */
  readonly simulatedMs: number;
  /** Time from the end of the faults until all clients were served, ms. */
  readonly healedAfterMs: number;
  readonly transactions: number;
  readonly replies: number;
  readonly events: number;
  readonly epochs: number;
  readonly faults: ReadonlyMap<string, number>;
  /** A hash of the trace. Equal only for equal runs. */
  readonly hash: string;
}

/** Runs one simulation of an ensemble. */
export class EnsembleSimulation extends EnsembleWorld implements OracleHost, AimedHost {
  protected override onDown = (member: EnsembleMember): void => {
    if (!this.#changes.wants(member)) return;
    // Most members restart by themselves. The others restart after the faults, or never.
    if (this.#actionRandom.percent(85) || !this.#isStorm) this.#startLater(member, 10_000);
  };
  readonly #seed: number;
  readonly #actionRandom: SeededRandom;
  /** Each has a random sequence of its own. The first has the faults of every ensemble. */
  readonly #schedules: readonly FaultSchedule[];
  readonly #workload: Workload;
  readonly #keeperWorkload: KeeperWorkload;
  /** Draws client actions other than requests. */
  readonly #variety: SeededRandom;
  readonly #changes: MembershipChanges;
  readonly #replacedDisks: ReplacedDisks;
  readonly #lostFiles: LostFiles;
  readonly #operator: OperatorSteps;
  readonly #aimed: AimedFaults;
  /** The client that requests reconfigurations; null in ensembles with fixed members. */
  readonly #admin: SimulatedClient | null = null;
  /** The client that pushes every limit. */
  readonly #greedy: SimulatedClient;
  readonly #greedyWorkload: GreedyWorkload;
  /** The client that still has to raise the counters; null for none. */
  #raiser: SimulatedClient | null = null;
  #isStorm = true;
  #isQuiet = false;

  /** @param overrides settings that are not drawn */
  constructor(seed: number, overrides: Partial<EnsembleSettings> = {}) {
    const random = new SeededRandom(seed);
    super(drawnSettings(seed, random, overrides), random);
    this.#seed = seed;
    this.#actionRandom = new SeededRandom(random.below(2 ** 32));
    const { localSessions, localSessionsUpgrading } = this.settings;
    const hasEphemerals = !localSessions || localSessionsUpgrading;
    const requests = new SeededRandom(random.below(2 ** 32));
    this.#workload = new Workload(requests, this.tickTimeMs, { hasEphemerals, ttlMsMax: 20_000 });
    this.#keeperWorkload = new KeeperWorkload(
      new SeededRandom(seed + keeperSeed + 1),
      hasEphemerals,
    );
    this.#variety = new SeededRandom(random.below(2 ** 32));
    const faults = new FaultSchedule(new SeededRandom(random.below(2 ** 32)), this);
    const ofElections = (this.settings.electionHoldMs ?? 0) > 0 ? electionFaults : {};
    const ofEarlyCommits = this.settings.earlyCommits === true ? earlyCommitFaults : {};
    const slow = new SeededRandom(seed + slowSeed);
    this.#schedules = [
      faults,
      new FaultSchedule(new SeededRandom(seed + javaSeed + 1), this, javaFaults),
      new FaultSchedule(new SeededRandom(seed + holdSeed + 1), this, ofElections),
      new FaultSchedule(slow, this, slow.percent(33) ? slowFaults : {}),
      new FaultSchedule(new SeededRandom(seed + earlySeed), this, ofEarlyCommits),
    ];
    const changes = new SeededRandom(seed + changesSeed);
    this.#changes = new MembershipChanges(changes, this, (member) => {
      this.#startLater(member, 4 * this.tickTimeMs);
    });
    this.#replacedDisks = new ReplacedDisks(new SeededRandom(seed + disksSeed), this);
    this.#lostFiles = new LostFiles(new SeededRandom(seed + filesSeed), this);
    const steps = new SeededRandom(seed + operatorSeed);
    this.#operator = new OperatorSteps(steps, this, this.#replacedDisks);
    this.#aimed = new AimedFaults(new SeededRandom(seed + aimedSeed), this);
    for (const member of this.members) member.unitMs = unitMs;
    const [greedy, admin] = this.clients.slice(this.settings.spares > 0 ? -2 : -1);
    this.#greedy = greedy as SimulatedClient;
    this.#greedy.isGreedy = true;
    this.#greedyWorkload = new GreedyWorkload(this.#variety, this.settings, hasEphemerals);
    if (this.settings.beginsWithOldCounters === true) this.#raiser = this.clients[0] ?? null;
    if (admin !== undefined) this.#admin = admin;
    this.logEvent(`seed ${seed}: ${JSON.stringify(this.settings)}`);
    this.logEvent(`faults: ${faults.kinds.join(', ')}`);
  }

  /**
   * Runs the simulation.
   *
   * @throws Violation when a guarantee was broken; any other error when an assertion of the engine
   * failed
   */
  run(): EnsembleReport {
    const beganMs = this.nowMs();
    for (const ms of this.storm()) this.runFor(ms);
    const healedAfterMs = this.heal();
    this.#settle();
    return {
      seed: this.#seed,
      members: this.members.length,
      clients: this.clients.length,
      simulatedMs: this.nowMs() - beganMs,
      healedAfterMs,
      transactions: this.agreed.length,
      replies: this.counts.replies,
      events: this.counts.events,
      epochs: this.leadership.epochs,
      faults: new Map([
        ...this.#schedules.flatMap(({ counts }) => [...counts]),
        ...this.#changes.counts,
        ...this.#replacedDisks.counts,
        ...this.#lostFiles.counts,
        ...this.#operator.counts,
        ...this.#aimed.counts,
      ]),
      hash: this.trace.hash,
    };
  }

  /** Starts members and clients, and injects faults. Yields the times between them, ms. */
  protected *storm(): Generator<number> {
    for (const member of this.members) {
      if (this.#changes.wants(member)) this.#startLater(member, 1000);
    }
    if (this.#admin !== null) this.#changes.begin();
    for (const client of this.clients) this.#scheduleTurn(client);
    yield 5 * this.tickTimeMs;
    const { rare, electionHoldMs = 0 } = this.settings;
    if (rare?.ensemble !== undefined && electionHoldMs > 0) yield* outlastSession(this);
    const untilMs = this.nowMs() + this.settings.stormMs;
    while (this.nowMs() < untilMs) {
      this.inject(() => this.#aimed.aim());
      yield 1 + this.#actionRandom.below(this.settings.faultGapMs);
      this.#aimed.cancel();
      for (const schedule of this.#schedules) this.inject(() => schedule.injectFault());
      this.inject(() => this.#replacedDisks.act());
      this.inject(() => this.#lostFiles.act());
      this.inject(() => this.#operator.act());
      moveOracle(this, this.#variety, () => !this.#isStorm);
    }
  }

  override start(member: EnsembleMember): void {
    this.#lostFiles.beforeStart(member);
    super.start(member);
    this.#lostFiles.onStarted(member);
  }

  /** See `AimedHost`. */
  restart(member: EnsembleMember): void {
    if (this.#changes.wants(member)) this.#startLater(member, 300);
  }

  #startLater(member: EnsembleMember, withinMs: number): void {
    this.after(this.#actionRandom.below(withinMs), () => {
      if (!member.isUp && this.#changes.makeReady(member)) this.start(member);
    });
  }

  #scheduleTurn(client: SimulatedClient): void {
    this.after(1 + this.#actionRandom.below(this.settings.thinkMs), () => {
      if (!this.#isQuiet) this.#act(client);
      this.#scheduleTurn(client);
    });
  }

  #act(client: SimulatedClient): void {
    if (client === this.#raiser) {
      this.#raiseCounters(client);
    } else if (client.isIdle) {
      const opening = this.#workload.drawOpening(this.settings.readOnly);
      if (client === this.#admin) client.open(this.#changes.drawOpening(opening));
      else if (client === this.#greedy) client.open(this.#greedyWorkload.drawOpening(opening));
      else client.open(opening);
      this.sessions.watch(client.record);
    } else if (!(client.isConnected || client.isConnectedReadOnly) || client.underWay > 30) {
      return;
    } else if (this.#isStorm && this.#actionRandom.below(150) === 0) {
      this.logEvent(`${client.name} closes its session`);
      client.close();
    } else if (client === this.#admin) {
      if (client.isConnected) this.#changes.act(client);
    } else if (client === this.#greedy) {
      // A burst of its requests takes as long to simulate as many turns of another client.
      const isItsTurn = this.#variety.percent(30);
      // Only a write shows that it is served again.
      if (!this.#isStorm && client.successes === 0) client.submit([smallWrite]);
      else if (isItsTurn) client.submit(this.#greedyWorkload.drawBurst(this.history.last.tree));
    } else {
      this.#ask(client);
    }
  }

  /** Takes the next step of a superuser's session that raises the counters. */
  #raiseCounters(client: SimulatedClient): void {
    if (client.isIdle) {
      const credentials = { auth: superCredentials, digestId: superDigest };
      client.open({ ...this.#workload.drawOpening(), credentials });
      client.record.isSuperuser = true;
      this.sessions.watch(client.record);
    } else if (client.isConnected && client.underWay === 0) {
      const isRaised = (this.history.last.tree.get('/')?.created ?? 0) > intMax / 2;
      if (!isRaised && this.#isStorm) return client.submit(drawOldCounters(this.#variety));
      this.#raiser = null;
      client.close();
    }
  }

  /** See `FaultHost`. */
  rush(ms: number): void {
    const untilMs = this.nowMs() + ms;
    for (const client of this.clients) {
      const ask = (): void => {
        if (!this.#isStorm || this.nowMs() > untilMs) return;
        if (client.isConnected && client !== this.#admin && client.underWay < rushingMax) {
          client.submit(this.#workload.drawRush());
        }
        // Some clients switch sides and bring their last seen zxid with them.
        if (this.#variety.percent(3)) this.fabric.cutAllOf(client.host);
        this.after(50 + this.#variety.below(400), ask);
      };
      ask();
    }
  }

  #ask(client: SimulatedClient): void {
    const { tree } = this.history.last;
    if (this.#variety.percent(5) && client.authenticate(credentials, digestId)) {
      this.logEvent(`${client.name} authenticates`);
    }
    const member = this.members.find(({ host }) => host === client.connection?.serverHost);
    if (member?.config.keeperExtensions === true)
      client.submit(this.#keeperWorkload.drawBurst(tree));
    // A session may begin with a multi, which upgrades a local session.
    const isFirst = client.record.seenZxid === 0 && client.underWay === 0;
    if (isFirst && this.#variety.percent(30)) client.submit([this.#workload.drawMulti(tree)]);
    else client.submit(this.#workload.drawBurst(tree));
  }

  #isServed(client: SimulatedClient): boolean {
    return client === this.#admin ? this.#changes.isServed(client) : client.successes > 0;
  }

  /** Ends the faults and starts all members. Every client must be served soon. */
  protected heal(): number {
    this.#isStorm = false;
    for (const schedule of this.#schedules) schedule.stop();
    this.#changes.stop();
    this.#replacedDisks.stop();
    this.#operator.stop();
    for (const member of this.members) {
      member.crashAfter(0, 'kill');
      if (this.#changes.wants(member)) this.#startLater(member, 1000);
    }
    this.logEvent('the faults end');
    const afterMs = this.#untilAllAreServed();
    if (this.#variety.percent(40)) for (const member of this.members) this.#pauseNowAndThen(member);
    return afterMs;
  }

  /** Returns the time that it has taken, ms. Nothing may fail from then on. */
  #untilAllAreServed(): number {
    this.sessions.calmSinceMs = this.nowMs();
    for (const client of this.clients) client.successes = 0;
    const isHealed = (): boolean =>
      this.nowMs() >= this.fabric.delayedUntilMs &&
      this.members.every(({ id, isServing }) => isServing || !this.configurations.has(id)) &&
      this.clients.every((client) => this.#isServed(client));
    const { initLimitTicks, syncLimitTicks } = patientLimitsOf(this.settings);
    // Twice the time that `ServiceChecker` gives the members.
    const withinMs = 4 * (initLimitTicks + syncLimitTicks) * this.tickTimeMs;
    const afterMs = this.runUntil(isHealed, withinMs, 'a connected majority serves', () => {
      const waiting = this.clients.filter((client) => !this.#isServed(client));
      return `${waiting.map(({ name }) => name).join()} wait; ${this.describeMembers()}`;
    });
    this.deadlines.servedSinceMs = this.nowMs();
    this.steadiness.begin(this.nowMs());
    return afterMs;
  }

  /** Ends the leader, so that the last checks see one that has been a follower. */
  #moveLeadership(): void {
    const { leader } = this;
    if (leader === undefined) return;
    this.steadiness.stop();
    this.deadlines.servedSinceMs = Number.POSITIVE_INFINITY;
    this.sessions.calmSinceMs = Number.POSITIVE_INFINITY;
    this.inject(() => this.crash(leader, this.#variety.percent(50) ? 'power' : 'kill'));
    // By then the others have noticed, and clients that were answered before have their replies.
    this.runFor(noticeMs);
    this.#untilAllAreServed();
  }

  /** Lets the leader's wall clock jump by hours, while the deadlines are tight. */
  #jumpLater(): void {
    this.after(this.#variety.below(25 * this.tickTimeMs), () => {
      const member = this.leader ?? this.members[0];
      if (member === undefined) return;
      const ms = drawHours(this.#variety);
      this.logEvent(`the wall clock of ${member.id} jumps by ${ms} ms`);
      member.jumpWallClock(ms);
    });
  }

  /**
   * Pauses a member for short times, like a garbage collection. No member or client may lose a
   * connection, and sessions of dead clients must still end.
   */
  #pauseNowAndThen(member: EnsembleMember): void {
    this.after((0.3 + this.#variety.below(100) / 100) * this.tickTimeMs, () => {
      this.#pauseBriefly(member, (this.#variety.below(20) / 100) * this.tickTimeMs);
      this.#pauseNowAndThen(member);
    });
  }

  /**
   * A leader stays through three quarters of `leaderTimeoutMs`, less jitter and drift. Two pauses
   * count as one unless a round can be granted between them.
   */
  #pauseBriefly(member: EnsembleMember | undefined, ms: number): void {
    const roundTripsMs = 4 * this.settings.latencyMs[1];
    if (member === undefined || member.wasPausedSince(this.nowMs() - roundTripsMs)) return;
    const timeoutMs =
      (member.role === 'leading' && member.config.ensemble?.leaderTimeoutMs) || Infinity;
    member.pause(Math.min(ms, 0.7 * timeoutMs - this.settings.latencyMs[1]));
  }

  /** Pauses the leader several times. A part of each pause extends all sessions. */
  #pauseLeader(untilMs: number): void {
    this.after((1 + this.#variety.below(100) / 100) * this.tickTimeMs, () => {
      if (this.nowMs() >= untilMs) return;
      this.#pauseBriefly(this.leader, (0.5 + this.#variety.below(40) / 100) * this.tickTimeMs);
      this.#pauseLeader(untilMs);
    });
  }

  /** After an election, a member that runs ZooKeeper waits for the rest of a change. */
  #untilPasswordsHaveChanged(): void {
    const waits = ({ id, runsJava, isServing }: EnsembleMember): boolean =>
      runsJava && !isServing && this.configurations.has(id);
    const isChanging = (): boolean =>
      this.leader?.replica?.state.passwords.state.isChanging === true;
    if (!this.members.some(waits) || !isChanging()) return;
    if (!this.allowances.allow('new-session-password')) return;
    const timeoutsMs = this.members.map(({ config }) => config.maxSessionTimeoutMs);
    const withinMs = Math.max(...timeoutsMs) + 2 * this.tickTimeMs;
    this.runUntil(
      () => !isChanging(),
      withinMs,
      'a change of the passwords ends',
      () => '',
    );
    this.runFor(this.tickTimeMs);
  }

  /** Stops new requests and drains the network. All members must then have the same state. */
  #settle(): void {
    this.runFor(10 * this.tickTimeMs);
    if (this.#variety.percent(60)) this.#moveLeadership();
    if (this.#variety.percent(60)) this.#jumpLater();
    this.#isQuiet = true;
    this.logEvent('the clients stop sending requests');
    // A purge must work with all files that the faults have left.
    for (const member of this.members) purgeFiles(member, 3, (text) => this.logEvent(text));
    this.runFor(5 * this.tickTimeMs);
    this.#untilPasswordsHaveChanged();
    // The leader still deletes unused znodes. The simulation ends when all members have everything.
    for (let count = -1; count !== this.agreed.length; this.runFor(this.tickTimeMs)) {
      count = this.agreed.length;
    }
    this.checkEnd();
    checkPasswords(this, this.#variety);
    const idle = this.settings.rare?.ensemble?.leaderServes === false ? this.leader : undefined;
    const serving = this.members.filter(
      (each) => each !== idle && this.configurations.has(each.id),
    );
    const flooded = serving[this.#variety.below(serving.length)] as EnsembleMember;
    checkFlood(this, flooded, { heavy: this.#greedy, light: this.clients[0] as SimulatedClient });
    this.#runWithoutClients();
  }

  /**
   * Kills all clients, some right after a request. Their sessions must last for their timeouts, and
   * leave no state after they expire.
   */
  #runWithoutClients(): void {
    // The container of their locks must be deleted as well, once the last session has ended.
    for (const client of this.clients) {
      if (client.isConnected && client !== this.#admin) client.submit(this.#workload.lock());
    }
    this.runFor(2 * this.tickTimeMs);
    for (const client of this.clients) {
      this.after(this.#variety.below(this.tickTimeMs), () => {
        // The model does not cover the administrator's read permissions.
        if (client !== this.#admin) client.submit([{ kind: 'exists', path: '/', watch: false }]);
        this.after(this.#variety.below(this.tickTimeMs / 2), () => client.crash());
      });
    }
    this.runFor(2 * this.tickTimeMs);
    this.logEvent('all clients are gone');
    const goneMs = this.nowMs();
    const longestSessionMs = outlivingTicks * this.tickTimeMs;
    if (this.#variety.percent(50)) this.#pauseLeader(goneMs + longestSessionMs);
    this.runFor(longestSessionMs);
    // A new leader, for example after an epoch is used up, restarts all session timeouts. Pauses of
    // the leader extend them.
    const ledMs = this.nowMs() - (this.leader?.roleSinceMs ?? 0);
    const pausedMs = this.leader?.timePausedMs(goneMs) ?? 0;
    this.runFor(Math.max(0, longestSessionMs - ledMs) + pausedMs);
    this.#checkNothingLeft();
    // `OverdueZnodes` checks that the containers of the locks are deleted now.
    this.runFor(2 * this.settings.containerCheckMs);
    this.#checkNothingLeft();
  }

  #checkNothingLeft(): void {
    // A leader or standalone server may just be deleting a container, which counts as a request.
    const writer = this.leader ?? this.members[0];
    const untilMs = this.nowMs() + this.tickTimeMs;
    const isDeleting = (): boolean => (writer?.replica?.intake.inProcess ?? 0) > 0;
    if (isDeleting()) this.logEvent('the last check waits for a deletion');
    while (this.nowMs() < untilMs && isDeleting()) this.runFor(1);
    const members = this.members.filter(({ id }) => this.configurations.has(id));
    checkNothingLeft(members, this.history.last.tree);
  }
}

/** Returns the settings of a seed. */
export function drawnSettings(
  seed: number,
  random: SeededRandom,
  overrides: Partial<EnsembleSettings>,
): EnsembleSettings {
  const storage = drawStorage(new SeededRandom(seed + storageSeed));
  const limits = drawLimits(new SeededRandom(seed + limitsSeed));
  const members = drawSettings(random);
  // Sessions whose end does not name their znodes cannot be replayed over a snapshot that was
  // written or sent meanwhile [ZOOKEEPER-3145]. Small pieces alone make a stream take turns.
  const { snapshotSliceBytes, snapshotDelayMs } = plainStorage;
  const { streamAheadBytes: _, streamPieceBytes: __, ...ensembleLimits } = limits.ensembleLimits;
  const atOnce = members.closeSessionTxnEnabled
    ? {}
    : { snapshotSliceBytes, snapshotDelayMs, ensembleLimits };
  const electionHoldMs = drawHoldMs(new SeededRandom(seed + holdSeed));
  const pair = 'voters' in overrides ? {} : drawPair(new SeededRandom(seed + pairSeed), members);
  const drawnOnes = { ...members, ...storage, ...limits, ...atOnce, ...pair, electionHoldMs };
  const tuning = drawTuning(new SeededRandom(seed + tuningSeed), members.tickTimeMs);
  const rare = drawRareSettings(new SeededRandom(seed + rareSeed), tuning);
  const linearizableReads = new SeededRandom(seed + readsSeed).percent(12);
  const keeperExtensions = new SeededRandom(seed + keeperSeed).percent(20);
  const beginsWithOldCounters = new SeededRandom(seed + countersSeed).percent(10);
  const earlyCommits = drawEarlyCommits(seed);
  const modes = { linearizableReads, earlyCommits, keeperExtensions, beginsWithOldCounters };
  const room = (overrides.keeperExtensions ?? keeperExtensions) ? withRoomForLists(limits) : {};
  const settings = { ...drawnOnes, tuning, rare, ...modes, ...room, ...overrides };
  const drawn = drawSpares(new SeededRandom(seed + changesSeed), settings.voters);
  const spares = overrides.spares ?? drawn;
  const javaIds =
    overrides.javaIds ?? drawJavaIds(new SeededRandom(seed + javaSeed), { ...settings, spares });
  // One additional client requests the reconfigurations.
  return { ...settings, spares, javaIds, clients: settings.clients + (spares > 0 ? 1 : 0) };
}

/** Keeper's reads bring ordinary clients the long values of greedy ones, which must fit. */
function withRoomForLists({ limits }: DrawnLimits): Pick<DrawnLimits, 'limits'> {
  const { unsentBytesMax: _, unsentTotalBytesMax: _total, ...others } = limits;
  return { limits: others };
}

/** Reconfigurations have a random sequence of their own. */
const changesSeed = 7_000_003;
/** So do disk replacements. */
const disksSeed = 13_000_003;
/** So do the storage settings. */
const storageSeed = 11_000_003;
const limitsSeed = 17_000_003;
const aimedSeed = 23_000_003;
const javaSeed = 29_000_003;
const holdSeed = 31_000_003;
const pairSeed = 37_000_003;
const tuningSeed = 41_000_003;
const rareSeed = 43_016_003;
const operatorSeed = 47_000_003;
const readsSeed = 53_055_003;
const keeperSeed = 59_918_966;
const countersSeed = 61_000_003;
const earlySeed = 71_000_003;
const filesSeed = 73_000_003;

/** The default quota of 256 units takes about a millisecond. */
const unitMs = 0.004;
/** The longest time until a broken stream is noticed. */
const noticeMs = 1000;

/** Maximum pending requests of one client during a rush. */
const rushingMax = 6;
/** The longest session timeout plus the margin of `OverdueSessions`. */
const outlivingTicks = 16;
