/**
 * Processes use a recipe on a simulated ensemble while connections, servers and the processes
 * themselves fail. The seed determines everything. After a period with faults there is one without:
 * then every process must be served, and the final state must satisfy the guarantee of the recipe.
 */

import { onUnhandledRejection, SeededRandom } from '@meerkat/world';
import type { Fault } from '../faults/fault.ts';
import { FaultSchedule } from '../faults/fault-schedule.ts';
import { networkFaults } from '../faults/network-faults.ts';
import { processFaults } from '../faults/process-faults.ts';
import { plainLimits } from '../members/drawn-limits.ts';
import { plainRoles } from '../members/drawn-roles.ts';
import { plainStorage } from '../members/drawn-storage.ts';
import type { EnsembleSettings } from '../members/ensemble-settings.ts';
import type { RecipeProcess } from './world/recipe-process.ts';
import type { RecipeScenario, ScenarioHost } from './world/recipe-scenario.ts';
import { RecipeWorld } from './world/recipe-world.ts';

/** Creates the scenario of a run. */
export type ScenarioFactory = (host: ScenarioHost) => RecipeScenario;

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
  readonly #seed: number;
  readonly #scenario: RecipeScenario;
  readonly #faults: FaultSchedule;

  constructor(seed: number, makeScenario: ScenarioFactory) {
    const random = new SeededRandom(seed);
    super(drawRecipeSettings(random), random, (process) => this.#scenario.live(process));
    this.#seed = seed;
    this.random = new SeededRandom(random.below(2 ** 32));
    this.#scenario = makeScenario(this);
    const schedule = new SeededRandom(random.below(2 ** 32));
    this.#faults = new FaultSchedule(schedule, this, faultsOfProcesses);
    this.logEvent(`seed ${seed}: ${JSON.stringify(this.settings)}`);
    this.logEvent(`faults: ${this.#faults.kinds.join(', ')}`);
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
    await this.runFor(4 * tickTimeMs);
    const untilMs = this.nowMs() + stormMs;
    while (this.nowMs() < untilMs) {
      await this.runFor(1 + this.random.below(faultGapMs));
      this.inject(() => this.#faults.injectFault());
    }
    const healedAfterMs = await this.#heal();
    await this.#finish();
    return {
      seed: this.#seed,
      processes: this.clients.length,
      lives: this.clients.reduce((sum, { lives }) => sum + lives, 0),
      simulatedMs: this.nowMs() - beganMs,
      servedAfterMs: healedAfterMs,
      counts: this.#scenario.counts,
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
    this.#scenario.onCalm();
    const isServed = (): boolean => this.#scenario.isServed;
    const withinMs = healingTicksMax * this.tickTimeMs;
    return this.runUntil(
      isServed,
      withinMs,
      'all processes are served',
      () => this.#scenario.waiting,
    );
  }

  /**
   * Lets the processes finish and the sessions of crashed ones expire, then checks the final state.
   */
  async #finish(): Promise<void> {
    this.#scenario.isEnding = true;
    this.logEvent('finishing');
    // A member that returns touches its sessions, which extends those of crashed processes.
    const isFinished = (): boolean => {
      return this.#scenario.isFinished && this.members.every((member) => member.isServing);
    };
    const withinMs = healingTicksMax * this.tickTimeMs;
    await this.runUntil(isFinished, withinMs, 'all processes finish', () => this.#scenario.waiting);
    await this.runFor(12 * this.tickTimeMs);
    this.#scenario.checkEnd();
  }
}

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
