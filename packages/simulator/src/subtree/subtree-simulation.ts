import { parentOf } from '@meerkat/protocol';
import { demand, onUnhandledRejection, SeededRandom } from '@meerkat/world';
import { FaultSchedule } from '../faults/fault-schedule.ts';
import { faultsOfProcesses } from '../recipes/recipe-simulation.ts';
import { isSessionEnd, type RecipeProcess } from '../recipes/world/recipe-process.ts';
import type { Command, Step } from './command.ts';
import { drawJob } from './draw-job.ts';
import type { Attempt, Job, Run, SeriesJob } from './job.ts';
import { MemoryFolder } from './memory-folder.ts';
import { RandomWrites } from './random-writes.ts';
import { SeriesCommand } from './series-command.ts';
import { SubtreeCommand } from './subtree-command.ts';
import { SubtreeWorld } from './subtree-world.ts';

/**
 * An operator deletes, copies, moves and imports subtrees, and takes accidents back, while members,
 * the network and the commands fail, and applications write. The seed determines everything.
 */
export class SubtreeSimulation {
  readonly world: SubtreeWorld;
  readonly #random: SeededRandom;
  readonly #writes: RandomWrites;
  readonly #faults: FaultSchedule;
  /** The chance of a fault at each step of a command. */
  readonly #aimedPercent: number;
  readonly #folder = new MemoryFolder();
  /** The first one is in progress. */
  readonly #jobs: (Job | SeriesJob)[] = [];
  /** The last command of the job in progress. */
  #command: Command | null = null;
  #isPrepared = false;
  #applications: Applications = idle;

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.world = new SubtreeWorld(random, (process) =>
      process === this.world.operator ? this.#operate(process) : this.#live(process),
    );
    this.#random = new SeededRandom(random.below(2 ** 32));
    this.#writes = new RandomWrites(this.#random, this.world.truth);
    const schedule = new SeededRandom(random.below(2 ** 32));
    this.#faults = new FaultSchedule(schedule, this.world, faultsOfProcesses);
    this.#aimedPercent = 2 + random.below(14);
    this.world.logEvent(`seed ${seed}, faults: ${this.#faults.kinds.join(', ')}`);
  }

  /** Runs the simulation to its end. @throws Violation if a guarantee was broken */
  async run(): Promise<void> {
    const { world } = this;
    const stopReporting = onUnhandledRejection((error) => world.fail(error));
    try {
      const withinMs = endingTicksMax * world.tickTimeMs;
      await world.start();
      await world.runUntil(() => this.#isPrepared, withinMs, 'writes are answered', this.#waiting);
      const untilMs = world.nowMs() + 3 * world.settings.stormMs;
      while (world.nowMs() < untilMs && this.#jobs.length > 0) {
        await world.runFor(1 + this.#random.below(3 * world.settings.faultGapMs));
        this.#injectFault();
      }
      this.#heal();
      const isDone = () => this.#jobs.length === 0;
      await world.runUntil(isDone, withinMs, 'commands end after the faults', this.#waiting);
      // A request that was held back arrives in this time.
      await world.runFor(6 * world.tickTimeMs);
      await world.untilAllServe();
      world.check();
    } finally {
      stopReporting();
    }
  }

  readonly #waiting = (): string => `${this.#jobs[0]?.path} is in progress`;

  #injectFault(): void {
    if (!this.world.isCalm) this.world.catchCrash(() => this.#faults.injectFault());
  }

  #heal(): void {
    const { world } = this;
    world.isCalm = true;
    this.#faults.stop();
    for (const member of world.members) {
      member.crashAfter(0, 'kill');
      world.startLater(member, 1000);
    }
    world.logEvent('no more faults');
  }

  /** A life of the operator's process. The jobs and the journal outlive it. */
  async #operate(process: RecipeProcess): Promise<void> {
    if (!this.#isPrepared) await this.#prepare(process);
    while (this.#jobs.length > 0) {
      await process.sleep(this.#random.below(this.#random.percent(60) ? 50 : 1500));
      const job = this.#jobs[0] as Job | SeriesJob;
      if (this.#command === null) this.#applications = drawApplications(this.#random);
      const command = 'target' in job ? this.#nextSeries(job) : this.#nextUndo(job);
      this.#command = command;
      if (command === null) this.#jobs.shift();
      else await command.execute((step) => this.#aim(command, step));
    }
  }

  async #prepare(process: RecipeProcess): Promise<void> {
    await process.zk.connected();
    for (let i = 1; i <= jobCount; i++)
      this.#jobs.push(await drawJob(`/j${i}`, this.world, this.#random, this.#writes));
    this.#isPrepared = true;
  }

  /** Decides as an operator would. Returns null when a job is over. */
  #nextUndo(job: Job): Command | null {
    const { world } = this;
    const commandOf = (attempt: Attempt, mode: Run['mode']): Command =>
      new SubtreeCommand(world, attempt, this.#folder, mode);
    const attempts = world.attempts.filter((attempt) => attempt.job === job);
    const attempt = attempts.at(-1);
    const last = attempt?.runs.at(-1);
    const journal = this.#folder.readJournal();
    demand(!last?.result || journal === null, 'no journal stays', this.#waiting);
    if (attempt !== undefined && journal !== null) {
      const isRollBack = journal.progress.isRollingBack || this.#random.percent(35);
      return commandOf(attempt, isRollBack ? 'rollBack' : 'resume');
    }
    const isRestored = last !== undefined && last.result !== null && last.mode !== 'rollBack';
    if (isRestored || attempts.length === attemptsMax) return null;
    return commandOf(world.beginAttempt(job), 'begin');
  }

  #nextSeries(job: SeriesJob): Command | null {
    const runs = this.world.seriesRuns.filter((run) => run.job === job);
    const isOver = runs.at(-1)?.end?.isDone || runs.length === attemptsMax;
    return isOver ? null : new SeriesCommand(this.world, job);
  }

  #aim(command: Command, step: Step): void {
    const { world } = this;
    this.#interfere();
    if (step === 'read') return;
    if (world.isCalm || !this.#random.percent(this.#aimedPercent)) return;
    const [name, fault] = Object.entries(aimedFaults)[this.#random.below(aimedKinds)] ?? [];
    if (fault === undefined) return world.after(this.#random.below(20), () => this.#injectFault());
    world.logEvent(`the command ${name}`);
    fault(world, this.#random, command.server);
  }

  /** A life of an application. It stops with the faults, since it could refuse a plan forever. */
  async #live(process: RecipeProcess): Promise<void> {
    while (!this.world.isCalm) {
      await process.sleep(1 + this.#random.below(this.#applications.thinkMs));
      await this.#write(process);
    }
  }

  async #write(process: RecipeProcess): Promise<void> {
    const { insidePercent, waitsForPlan } = this.#applications;
    const [job] = this.#jobs;
    if (job === undefined || this.#command === null) return;
    if (waitsForPlan && this.#command.isPlanning) return;
    const target = 'target' in job ? job.target : job.path;
    const path = this.#random.percent(this.world.truth.get(target) ? 40 : 3) ? target : job.path;
    const outside = this.#random.percent(70) ? path : parentOf(path);
    const root = this.#random.percent(insidePercent) ? path : `${outside}2`;
    this.#writes.privatePercent = this.#applications.privatePercent;
    await this.#writes.send(process.zk, root, 25);
  }

  /** Lets an application write between two steps of a command. */
  #interfere(): void {
    const process = this.world.clients.at(-1) as RecipeProcess;
    if (this.world.isCalm || !process.isConnected || process.isPaused) return;
    if (!this.#random.percent(this.#applications.aimedPercent)) return;
    this.#write(process).catch((error: unknown) => {
      if (!isSessionEnd(error)) this.world.fail(error);
    });
  }
}

/** How the applications behave during one job. */
interface Applications {
  /** The longest pause between two writes. */
  readonly thinkMs: number;
  /** The chance of a write at each step of a command. */
  readonly aimedPercent: number;
  /** The share of writes to the subtree; the others are beside it. */
  readonly insidePercent: number;
  /** Whether they leave the time alone in which a plan is made, so that fewer are refused. */
  readonly waitsForPlan: boolean;
  /** See `RandomWrites`. */
  readonly privatePercent: number;
}

function drawApplications(random: SeededRandom): Applications {
  return {
    thinkMs: random.percent(40) ? 150 : 1500,
    aimedPercent: random.percent(50) ? 0 : 30,
    insidePercent: random.percent(30) ? 0 : 80,
    waitsForPlan: random.percent(60),
    privatePercent: random.percent(50) ? 0 : 70,
  };
}

const idle: Applications = {
  thinkMs: 500,
  aimedPercent: 0,
  insidePercent: 0,
  waitsForPlan: true,
  privatePercent: 0,
};
const jobCount = 8;
/** New plans for one job, after roll-backs and refusals. */
const attemptsMax = 3;
/** The longest time for all jobs without faults. */
const endingTicksMax = 200;

/**
 * Faults for the moments at which a command writes. Random times would seldom meet them. `server`
 * is the host that the command is connected to.
 */
const aimedFaults: Readonly<
  Record<string, (world: SubtreeWorld, random: SeededRandom, server: string) => void>
> = {
  'is killed': (world) => world.operator.crash(),
  'is killed soon': (world, random) => world.after(random.below(30), () => world.operator.crash()),
  'loses its connection soon': (world, random) => cutSoon(world, random),
  'is paused soon': (world, random) => {
    const ms = random.below(20 * world.tickTimeMs);
    world.after(random.below(30), () => world.operator.pause(ms));
  },
  'loses its connection while its follower holds requests back': (world, random, server) => {
    const leader = world.members.find(({ role }) => role === 'leading');
    if (leader === undefined) return;
    world.fabric.setSlow(server, leader.host, (1 + random.below(3)) * world.tickTimeMs);
    world.after(100, () => world.fabric.setSlow(server, leader.host, 0));
    cutSoon(world, random);
  },
};

function cutSoon(world: SubtreeWorld, random: SeededRandom): void {
  world.after(random.below(30), () => world.fabric.cutAllOf(world.operator.host));
}

/** The aimed faults, and one of the ensemble at the same moment. */
const aimedKinds = Object.keys(aimedFaults).length + 1;
