/**
 * Processes use recipes on a simulated ensemble while connections, servers and the processes
 * themselves fail. The seed determines everything. After a period with faults there is one without:
 * then every process must be served, and the final state must satisfy the guarantee of the recipe.
 */

import type { ClientOptions } from '@meerkat/client/browser';
import { onUnhandledRejection, pick, SeededRandom } from '@meerkat/world';
import type { Fault } from '../faults/fault.ts';
import { FaultSchedule } from '../faults/fault-schedule.ts';
import { networkFaults } from '../faults/network-faults.ts';
import { processFaults } from '../faults/process-faults.ts';
import { plainLimits } from '../members/drawn-limits.ts';
import { plainRoles } from '../members/drawn-roles.ts';
import { plainStorage } from '../members/drawn-storage.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import { recipeScenarios } from './recipe-scenarios.ts';
import { keepBusy } from './world/busy-writer.ts';
import { type Conditions, drawConditions } from './world/conditions.ts';
import { ProgressChecker } from './world/progress-checker.ts';
import type { RecipeProcess } from './world/recipe-process.ts';
import type { RecipeScenario, ScenarioFactory, ScenarioHost } from './world/recipe-scenario.ts';
import { RecipeWorld } from './world/recipe-world.ts';
import { Refusals } from './world/refusals.ts';
import { forbidRepeatedReads } from './world/repeated-reads.ts';

/** The result of a simulation. */
export interface RecipeReport {
  readonly seed: number;
  readonly processes: number;
  /** The number of lives of all processes. */
  readonly lives: number;
  /** Virtual time, ms. */
  readonly simulatedMs: number;
  /** The time without faults until every process was served, ms. */
  readonly servedAfterMs: number;
  readonly counts: ReadonlyMap<string, number>;
  readonly faults: ReadonlyMap<string, number>;
  /** A hash of the trace. Equal for equal runs. */
  readonly hash: string;
}

/** Runs one simulation of a recipe. */
export class RecipeSimulation extends RecipeWorld implements ScenarioHost {
  readonly random: SeededRandom;
  readonly conditions: Conditions;
  readonly counts: Map<string, number> = new Map();
  impairedMs = 0;
  readonly #seed: number;
  readonly #scenarios: readonly RecipeScenario[];
  readonly #faults: FaultSchedule;
  readonly #refusals: Refusals | null;
  readonly #progress: ProgressChecker;
  /** Draws the lost replies; null if the seed loses none. */
  readonly #replies: SeededRandom | null;
  /** Until this time, a recipe may be in the pause after a refusal or several lost replies. */
  #pausingUntilMs = 0;

  constructor(seed: number, makeScenario: ScenarioFactory) {
    const random = new SeededRandom(seed);
    const settings = {
      ...drawRecipeSettings(random),
      ...(random.percent(30) && { containerCheckMs: 200 }),
    };
    super(settings, random, async (process) => {
      await Promise.all(this.#scenarios.map((scenario) => scenario.live(process)));
    });
    this.#seed = seed;
    this.random = new SeededRandom(random.below(2 ** 32));
    this.conditions = drawConditions(random);
    const { otherScenarios, hasFailures, hasRefusals, distanceMs } = this.conditions;
    const others = Array.from({ length: otherScenarios }, () =>
      pick(random, Object.entries(recipeScenarios)),
    );
    const factories = new Set([makeScenario, ...others.map(([, factory]) => factory)]);
    this.#scenarios = [...factories].map((factory) => factory(this));
    const schedule = new SeededRandom(random.below(2 ** 32));
    this.#faults = new FaultSchedule(schedule, this, hasFailures ? faultsOfProcesses : {});
    this.#refusals = hasRefusals ? new Refusals(this, schedule) : null;
    this.#progress = new ProgressChecker(2 * (distanceMs + settings.latencyMs[1]));
    const replies = new SeededRandom(random.below(2 ** 32));
    this.#replies = replies.percent(35) ? replies : null;
    this.logEvent(`seed ${seed}: ${JSON.stringify(this.settings)}`);
    this.logEvent(`conditions: ${JSON.stringify(this.conditions)}`);
    for (const [name] of others) this.logEvent(`the processes also run ${name}`);
    this.logEvent(`faults: ${this.#faults.kinds.join(', ')}`);
  }

  override clientOptions(): ClientOptions {
    const { requestTimeoutMs } = this.conditions;
    return requestTimeoutMs === null ? {} : { requestTimeoutMs, hooks: forbidRepeatedReads(this) };
  }

  override losesReply(process: RecipeProcess): boolean {
    if (this.isCalm || !this.clients.includes(process)) return false;
    if (this.#replies?.percent(3) !== true) return false;
    this.logEvent(`${process.alias} loses a reply`);
    this.impairedMs = this.nowMs();
    const pauseMs = Math.min(firstRetryPauseMs * 2 ** process.interruptions, retryPauseMsMax);
    this.#pausingUntilMs = Math.max(this.#pausingUntilMs, this.nowMs() + pauseMs);
    return true;
  }

  /**
   * Runs the simulation to its end. @throws Violation if a guarantee was broken; or any other error
   */
  async run(): Promise<RecipeReport> {
    const stopReporting = onUnhandledRejection((error) => this.fail(error));
    try {
      return await this.#run();
    } finally {
      stopReporting();
    }
  }

  async #run(): Promise<RecipeReport> {
    const beganMs = this.nowMs();
    const { stormMs, faultGapMs, tickTimeMs } = this.settings;
    for (const member of this.members) this.startLater(member, 300);
    for (const client of this.clients) this.#startProcess(client);
    this.#refusals?.start();
    this.#onInterval();
    await this.runFor(4 * tickTimeMs);
    const untilMs = this.nowMs() + stormMs;
    while (this.nowMs() < untilMs) {
      await this.runFor(1 + this.random.below(faultGapMs));
      this.inject(() => this.#faults.injectFault());
    }
    const healedAfterMs = await this.#heal();
    if (this.conditions.isBusy) await this.#keepBusy();
    await this.#finish();
    return {
      seed: this.#seed,
      processes: this.clients.length,
      lives: this.clients.reduce((sum, { lives }) => sum + lives, 0),
      simulatedMs: this.nowMs() - beganMs,
      servedAfterMs: healedAfterMs,
      counts: this.counts,
      faults: this.#faults.counts,
      hash: this.trace.hash,
    };
  }

  #startProcess(client: RecipeProcess): void {
    this.after(500 + this.random.below(1000), () => client.start());
  }

  async #heal(): Promise<number> {
    this.isCalm = true;
    this.#faults.stop();
    for (const member of this.members) {
      member.crashAfter(0, 'kill');
      this.startLater(member, 1000);
    }
    this.logEvent('no more faults');
    const beganMs = this.nowMs();
    // A rule that is still in force may cost a session.
    await this.#runUntilAll('all processes are served', () => this.#refusals?.areInForce !== true);
    for (const scenario of this.#scenarios) scenario.onCalm();
    await this.#runUntilAll('all processes are served', ({ isServed }) => isServed);
    return this.nowMs() - beganMs;
  }

  /** Keeps the lasting conditions in place, and checks the progress of the recipes. */
  #onInterval(): void {
    this.after(50, () => this.#onInterval());
    const nowMs = this.nowMs();
    this.#refusals?.applyToMemory();
    if (this.#refusals?.areInForce === true) this.#pausingUntilMs = nowMs + retryPauseMsMax;
    const areMembersWell = this.members.every(({ isServing, isPaused }) => isServing && !isPaused);
    if (!this.#keepDistance() || !areMembersWell) this.impairedMs = nowMs;
    const isWell =
      nowMs > Math.max(this.impairedMs, this.#pausingUntilMs) &&
      this.clients.every(({ isConnected, isPaused }) => isConnected && !isPaused);
    this.#progress.check(isWell ? this.#scenarios.flatMap((one) => one.outstanding()) : [], nowMs);
  }

  /**
   * Restores the distance of the processes, which the end of a fault removes. Returns whether
   * nothing else delays packets.
   */
  #keepDistance(): boolean {
    const {
      fabric,
      conditions: { distanceMs },
    } = this;
    let distantLinks = 0;
    const keep = (from: string, to: string): void => {
      if (fabric.delayMs(from, to) === 0) fabric.setSlow(from, to, distanceMs);
      if (fabric.delayMs(from, to) === distanceMs) distantLinks += 1;
    };
    for (const client of distanceMs > 0 ? this.clients : []) {
      for (const member of this.members) {
        keep(client.host, member.host);
        keep(member.host, client.host);
      }
    }
    return (
      fabric.impaired.size === distantLinks && fabric.delayedUntilMs <= this.nowMs() + distanceMs
    );
  }

  /** Changes the znodes that recipes follow, for longer than they may take to report a change. */
  async #keepBusy(): Promise<void> {
    const path = this.#scenarios.flatMap(({ followedPath }) => followedPath ?? [])[0];
    if (path === undefined) return;
    const ms = this.#progress.limitMs + 1000;
    this.logEvent(`${path} is busy for ${ms} ms`);
    this.addProcess((process) => keepBusy(process, path, ms)).start();
    await this.runFor(ms);
  }

  async #runUntilAll(rule: string, isSo: (scenario: RecipeScenario) => boolean): Promise<void> {
    const detail = (): string => this.#scenarios.find((one) => !isSo(one))?.waiting ?? '';
    await this.runUntil(
      () => this.#scenarios.every(isSo),
      healingTicksMax * this.tickTimeMs,
      rule,
      detail,
    );
  }

  /**
   * Lets the processes finish and the sessions of crashed ones expire, then checks the final state.
   */
  async #finish(): Promise<void> {
    for (const scenario of this.#scenarios) scenario.isEnding = true;
    this.logEvent('finishing');
    // A member that returns touches its sessions, which extends those of crashed processes.
    await this.#runUntilAll('all processes finish', ({ isFinished }) => {
      return isFinished && this.members.every((member) => member.isServing);
    });
    await this.runFor(12 * this.tickTimeMs);
    for (const scenario of this.#scenarios) scenario.checkEnd();
  }
}

/** The pause of a recipe before it repeats a failed request doubles between these bounds. */
const firstRetryPauseMs = 100;
const retryPauseMsMax = 5000;

/** The longest time until all processes are served, ticks. */
const healingTicksMax = 100;

/** The faults of an ensemble whose clients are `RecipeProcess`es. Disks keep their data. */
export const faultsOfProcesses: Readonly<Record<string, Fault>> = {
  ...networkFaults,
  crash: processFaults.crash as Fault,
  'crash in the middle': processFaults['crash in the middle'] as Fault,
  'leader crash': processFaults['leader crash'] as Fault,
  blackout: processFaults.blackout as Fault,
  pause: processFaults.pause as Fault,
  snapshot: processFaults.snapshot as Fault,
  'client pause': processFaults['client pause'] as Fault,
  'client crash': processFaults['client crash'] as Fault,
  'client ends its session': (host, random) => {
    const client = host.clients[random.below(host.clients.length)] as RecipeProcess | undefined;
    host.logEvent(`${client?.name} ends its session`);
    client?.endSession();
    return true;
  },
};

/** Draws a small and fast ensemble, so that much happens in a short time. */
export function drawRecipeSettings(random: SeededRandom): EnsembleSettings {
  return {
    voters: 3,
    firstId: 1,
    ...plainRoles,
    ...plainStorage,
    ...plainLimits,
    containerCheckMs: 1e9,
    maxNeverUsedMs: 0,
    spares: 0,
    clients: 3 + random.below(4),
    tickTimeMs: 500,
    latencyMs: [random.below(3), 3 + random.below(8)],
    systemBytesMax: 100_000,
    diskLatencyMs: random.below(3) / 2,
    snapCount: 50 + random.below(400),
    commitLogCount: random.percent(50) ? 5 + random.below(50) : 500,
    snapshotSizeFactor: random.percent(50) ? 0.33 : 1000,
    evenSendSnapshots: random.percent(20),
    logGroupBytesMax: 64 * 1024,
    preAllocSizeKb: 4,
    closeSessionTxnEnabled: random.percent(80),
    stormMs: 8000 + random.below(12_000),
    faultGapMs: 300 + random.below(3000),
    epochTransactionsMax: 0xffff0000,
    thinkMs: 100 + random.below(400),
  };
}
