import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ZooKeeper } from '@meerkat/client';
import { Workload } from '@meerkat/simulator';
import { withClient } from '../support/clients.ts';
import { Draws } from '../support/draws.ts';
import { until } from '../support/until.ts';
import { type ChaosEnsemble, tickTimeMs } from './chaos-ensemble.ts';
import type { Fault } from './fault.ts';
import { type LockHolders, lockPath } from './lock-holders.ts';
import { LogHarvest } from './log-harvest.ts';
import { readEverything } from './read-everything.ts';
import { type ClientsShared, RecordedClient } from './recorded-client.ts';
import type { Recorder } from './recorder.ts';
import { recordingPorts } from './recording-ports.ts';
import { Registers, registersPath } from './registers.ts';
import { RoleReader } from './role-reader.ts';
import { burstPath } from './slow-faults.ts';

/** The parameters of a run. */
export interface ChaosOptions {
  readonly recorder: Recorder;
  /** Null if kazoo or Curator is not installed. */
  readonly holders: LockHolders | null;
  /** The faults to choose from. */
  readonly faults: readonly Fault[];
  /** The source of random faults, pauses and requests. */
  readonly seed: number;
  readonly clients: number;
  /** Maximum pause of a client between two bursts of requests, ms. */
  readonly thinkMs: number;
  /** Reports each fault. */
  readonly isVerbose: boolean;
}

/** The statistics of a run, without the results of the checkers. */
export interface ChaosReport {
  readonly faults: ReadonlyMap<string, number>;
  readonly operations: number;
  readonly unknown: number;
  readonly rounds: number;
  /**
   * Maximum time from the end of the last fault of a round until all members serve and all clients
   * have written, ms.
   */
  readonly healedMsMax: number;
}

/** Faults between two checks. */
const faultsPerRound = 6;
/** Minimum time without faults in each round, ms, during which no session may expire. */
const calmMs = 4000;

/** One run: clients, faults and checks. All events are recorded in the history. */
export class ChaosRun {
  readonly #ensemble: ChaosEnsemble;
  readonly #recorder: Recorder;
  readonly #random: Draws;
  readonly #harvest: LogHarvest;
  readonly #roles: RoleReader;
  readonly #counts = new Map<string, number>();
  readonly #startedMs = performance.now();
  readonly #shared: ClientsShared;
  readonly #clients: readonly RecordedClient[];
  readonly #registers: Registers;
  readonly #holders: LockHolders | null;
  readonly #faults: readonly Fault[];
  readonly #isVerbose: boolean;
  #healedMsMax = 0;

  constructor(
    ensemble: ChaosEnsemble,
    { recorder, holders, faults, seed, clients, thinkMs, isVerbose }: ChaosOptions,
  ) {
    this.#isVerbose = isVerbose;
    this.#ensemble = ensemble;
    this.#recorder = recorder;
    this.#random = new Draws(seed);
    this.#holders = holders;
    this.#faults = faults;
    this.#registers = new Registers(ensemble, recorder, new Draws(this.#random.below(2 ** 31)));
    this.#harvest = new LogHarvest(recorder);
    this.#roles = new RoleReader(recorder);
    const servers = ensemble.connectString;
    const paths = new Map<string, null>([['/', null]]);
    this.#shared = { recorder, servers, paths, thinkMs, operations: 0, unknown: 0 };
    this.#clients = Array.from({ length: clients }, (_, index) => {
      const random = new Draws(this.#random.below(2 ** 31));
      return new RecordedClient(
        `c${index + 1}`,
        this.#shared,
        random,
        new Workload(random, 2 * tickTimeMs),
      );
    });
  }

  async run(durationMs: number): Promise<ChaosReport> {
    await this.#ensemble.start();
    // Before the other clients change the ACL of the root.
    await this.#withClient(async (zk) => {
      for (const path of [registersPath, lockPath, burstPath]) await zk.create(path, '');
    });
    await this.#holders?.start();
    let rounds = 0;
    do {
      rounds += 1;
      const register = `${registersPath}/${rounds}`;
      await this.#withClient((zk) => zk.create(register, ''));
      this.#registers.run(register);
      for (const client of this.#clients) client.run();
      await this.#untilProgress();
      if (rounds === 1) await this.#holders?.untilEachHasHeld();
      for (let n = 0; n < faultsPerRound && this.#elapsedMs < durationMs; n++) {
        await this.#fault();
        await delay(this.#random.below(2500));
      }
      await this.#check();
      this.#logEvent(
        `round ${rounds} is over: ${this.#shared.operations} operations, ${this.#shared.unknown} answers lost`,
      );
    } while (this.#elapsedMs < durationMs);
    await this.#silence();
    const { operations, unknown } = this.#shared;
    return { faults: this.#counts, operations, unknown, rounds, healedMsMax: this.#healedMsMax };
  }

  get #elapsedMs(): number {
    return performance.now() - this.#startedMs;
  }

  async #fault(): Promise<void> {
    const fault = this.#random.weighted(this.#faults.map((one) => [one.weight, one] as const));
    this.#recorder.note({ calm: false });
    const startMs = performance.now();
    this.#recorder.note({ fault: fault.name });
    // Only a lock that is kept can outlast the session of its holder.
    this.#holders?.keep(!this.#random.oneIn(4));
    const detail = await fault.run(this.#ensemble, this.#random, {
      recorder: this.#recorder,
      holders: this.#holders,
      beforeLoss: () => this.#read(),
    });
    this.#holders?.keep(false);
    this.#count(fault, detail);
    this.#recorder.note({
      fault: fault.name,
      detail,
      lastedMs: Math.round(performance.now() - startMs),
    });
    this.#startDead();
    this.#read();
  }

  #count({ name }: Fault, detail: string): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    if (this.#isVerbose) console.log(`${this.#clock()} ${name}: ${detail}`);
  }

  /** Reads the logs of the members before they are purged. */
  #read(): void {
    this.#holders?.read();
    for (const member of this.#ensemble.members) {
      this.#roles.read(member);
      this.#harvest.take(member.id, join(member.dataDirectory, 'version-2'));
    }
  }

  /** Restarts members that have exited, which is only allowed for those with a full disk. */
  #startDead(): void {
    for (const member of this.#ensemble.members) {
      if (member.isRunning) continue;
      this.#recorder.note({ ended: member.id, ending: member.ending });
      if (!this.#ensemble.hadFullDisk.has(member.id)) {
        throw new Error(`${member.name} ended by itself (${member.ending})\n${member.logTail()}`);
      }
      member.start();
    }
    this.#ensemble.hadFullDisk.clear();
  }

  async #check(): Promise<void> {
    this.#ensemble.heal();
    this.#startDead();
    const startMs = performance.now();
    await this.#ensemble.untilServing();
    await this.#untilProgress();
    const healedMs = Math.round(performance.now() - startMs);
    this.#healedMsMax = Math.max(this.#healedMsMax, healedMs);
    this.#recorder.note({ healedMs });
    this.#recorder.note({ calm: true });
    await Promise.all([
      delay(calmMs + this.#random.below(4000)),
      this.#holders?.untilEachHasHeld(),
    ]);
    await Promise.all([this.#registers, ...this.#clients].map((client) => client.pause()));
    const zxid = await this.#ensemble.untilEqual();
    this.#read();
    for (const { id } of this.#ensemble.members) this.#recorder.note({ member: id, serves: zxid });
  }

  /** Waits until every client has received the reply to a write. */
  async #untilProgress(): Promise<void> {
    const before = this.#clients.map(({ acknowledged }) => acknowledged);
    await until(
      'every client has a write answered',
      () => this.#clients.every(({ acknowledged }, n) => acknowledged > (before[n] ?? 0)),
      { detail: () => this.#ensemble.logTails() },
    );
  }

  /**
   * Finishes the run: waits until all clients have received all events, and reads the tree of every
   * member.
   */
  async #silence(): Promise<void> {
    await this.#holders?.kill();
    await this.#withClient((zk) =>
      until('the lock is free', async () => (await zk.getChildren(lockPath)).length === 0),
    );
    for (const { connectString, id } of this.#ensemble.members) {
      await readEverything(connectString, `reader of member ${id}`, this.#recorder);
    }
    // Sessions that were not closed may still expire: waits until all clients have received the
    // events of the last one.
    for (let [before, heard] = [-1, await this.#ensemble.untilEqual()]; before !== heard;) {
      before = heard;
      await Promise.all(this.#clients.map((client) => client.hearAll()));
      heard = await this.#ensemble.untilEqual();
    }
    this.#recorder.note({ silent: true });
    await Promise.all(this.#clients.map((client) => client.close()));
    const zxid = await this.#ensemble.untilEqual();
    this.#read();
    for (const member of this.#ensemble.members) {
      this.#recorder.note({ member: member.id, serves: zxid });
      await this.#checkDigests(member);
    }
    this.#recorder.flush();
  }

  async #checkDigests(member: ChaosEnsemble['members'][number]): Promise<void> {
    const count = /^zk_digest_mismatches_count\t(\d+)/m.exec(await member.word('mntr'))?.[1];
    if (count !== '0') throw new Error(`${member.name}: zk_digest_mismatches_count is ${count}`);
  }

  #withClient<T>(use: (zk: ZooKeeper) => Promise<T>): Promise<T> {
    return withClient(this.#ensemble, use, { ports: recordingPorts(this.#recorder, 'run') });
  }

  #logEvent(text: string): void {
    console.log(`${this.#clock()} ${text}`);
    this.#recorder.note({ text });
  }

  #clock(): string {
    return `${(this.#elapsedMs / 1000).toFixed(1)} s`;
  }
}
