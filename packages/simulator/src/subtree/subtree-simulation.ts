import { asZxid, parentOf } from '@meerkat/protocol';
import { demand, onUnhandledRejection, SeededRandom } from '@meerkat/world';
import { FaultSchedule } from '../faults/fault-schedule.ts';
import { faultsOfProcesses } from '../recipes/recipe-simulation.ts';
import { isSessionEnd, type RecipeProcess } from '../recipes/world/recipe-process.ts';
import type { Attempt, Job, Run } from './job.ts';
import { MemoryFolder } from './memory-folder.ts';
import { RandomWrites } from './random-writes.ts';
import { SubtreeCommand } from './subtree-command.ts';
import { SubtreeWorld } from './subtree-world.ts';

/**
 * An operator takes accidents back with `undo subtree` and `undo`, while members, the network and
 * the commands fail, and applications write. The seed determines everything.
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
  readonly #jobs: Job[] = [];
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
    const { world } = this;
    if (!this.#isPrepared) await this.#prepare(process);
    while (this.#jobs.length > 0) {
      await process.sleep(this.#random.below(this.#random.percent(60) ? 50 : 1500));
      const next = this.#nextRun();
      if (next === null) continue;
      const command = new SubtreeCommand(world, next.attempt, this.#folder, next.mode);
      await command.execute(() => this.#aim(command));
      const isLeft = command.run.result !== null && this.#folder.readJournal() !== null;
      demand(!isLeft, 'no journal stays', this.#waiting);
    }
  }

  async #prepare(process: RecipeProcess): Promise<void> {
    await process.zk.connected();
    for (let i = 1; i <= jobCount; i++)
      this.#jobs.push(await drawJob(`/j${i}`, this.world, this.#random, this.#writes));
    this.#isPrepared = true;
  }

  /** Decides as an operator would. Returns null when a job is over. */
  #nextRun(): { attempt: Attempt; mode: Run['mode'] } | null {
    const { world } = this;
    const job = this.#jobs[0] as Job;
    const attempts = world.attempts.filter((attempt) => attempt.job === job);
    const attempt = attempts.at(-1);
    const journal = this.#folder.readJournal();
    if (attempt !== undefined && journal !== null) {
      const isRollBack = journal.progress.isRollingBack || this.#random.percent(35);
      return { attempt, mode: isRollBack ? 'rollBack' : 'resume' };
    }
    const last = attempt?.runs.at(-1);
    const isRestored = last !== undefined && last.result !== null && last.mode !== 'rollBack';
    if (isRestored || attempts.length === attemptsMax) {
      this.#jobs.shift();
      return null;
    }
    if (attempt === undefined) this.#applications = drawApplications(this.#random);
    return { attempt: world.beginAttempt(job), mode: 'begin' };
  }

  #aim(command: SubtreeCommand): void {
    const { world } = this;
    this.#interfere();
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
    const attempt = this.world.attempts.at(-1);
    if (attempt === undefined || attempt.job !== this.#jobs[0]) return;
    if (waitsForPlan && attempt.runs[0]?.parts === null) return;
    const { path } = attempt.job;
    const outside = this.#random.percent(70) ? path : parentOf(path);
    const root = this.#random.percent(insidePercent) ? path : `${outside}2`;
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
}

function drawApplications(random: SeededRandom): Applications {
  return {
    thinkMs: random.percent(40) ? 150 : 1500,
    aimedPercent: random.percent(50) ? 0 : 30,
    insidePercent: random.percent(30) ? 0 : 80,
    waitsForPlan: random.percent(70),
  };
}

const idle: Applications = { thinkMs: 500, aimedPercent: 0, insidePercent: 0, waitsForPlan: true };
const jobCount = 6;
/** New plans for one job, after roll-backs and refusals. */
const attemptsMax = 3;
/** The longest time for all jobs without faults. */
const endingTicksMax = 200;

/** Builds a subtree below a new znode `base`, has an accident in it, and draws a command line. */
async function drawJob(
  base: string,
  world: SubtreeWorld,
  random: SeededRandom,
  writes: RandomWrites,
): Promise<Job> {
  const { zk } = world.operator;
  const [parent, root] = [`${base}/p`, `${base}/p/app`];
  for (const path of [base, parent, root, `${root}2`]) await zk.create(path, writes.data());
  for (let left = 3 + random.below(30); left > 0; left--) await writes.send(zk, root, 70);
  await zk.setData(base, writes.data());
  const goodZxid = asZxid(Number(zk.lastZxid));
  const isDeleted = random.percent(45);
  for (let left = isDeleted ? random.below(6) : 1 + random.below(25); left > 0; left--)
    await writes.send(zk, root, 30);
  const command = random.percent(65) ? 'restore' : 'undo';
  if (isDeleted) await zk.deleteTree(command === 'restore' && random.percent(30) ? parent : root);
  await zk.setData(base, writes.data());
  const isRestore = command === 'restore';
  return {
    command,
    path: root,
    goodZxid,
    badZxid: asZxid(Number(zk.lastZxid)),
    source: await world.leaderFiles(),
    acl: isRestore && random.percent(50),
    deleteExtra: isRestore && random.percent(60),
    curtain: isRestore && random.percent(50),
    raise: random.percent(90),
    isSuperuser: random.percent(50),
    // The lowest value of --max-buffer, and its default.
    maxBuffer: random.percent(75) ? 1024 : 1_048_575,
  };
}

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
