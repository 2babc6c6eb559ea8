import { setTimeout as delay } from 'node:timers/promises';
import type { Dial, HostAndPort } from '../../base/dial.ts';
import { ApplicationWorkload } from './application-workload.ts';
import { applications } from './applications.ts';
import { type BenchOptions, formatMix, workloadNameOf } from './bench-options.ts';
import { LoadConnection } from './load-connection.ts';
import { Recorder } from './recorder.ts';
import { type Names, type RequestSource, SequenceSource } from './request-source.ts';
import { createPathTemplate, deletePathTemplate } from './request-template.ts';
import { WatchersWorkload } from './watchers-workload.ts';
import { KeysWorkload, type Workload } from './workload.ts';

/** Requests in flight while znodes are created and deleted. */
const setupDepth = 200;
/** Connections opened at the same time. Bounded because a listener's backlog is short. */
const concurrentConnects = 40;
/** Time to wait for the last replies after the load. */
const drainTimeoutMs = 10_000;
/** Interval in which idle connections are looked for. */
const keepAliveIntervalMs = 250;

/** The percentiles of latency in a result. */
export const percentiles = [50, 90, 95, 99, 99.9, 99.99] as const;

/** The measurements of a run, without the warm-up. */
export interface LoadResult {
  readonly servers: readonly string[];
  readonly mix: string;
  readonly connections: number;
  readonly depth: number;
  /** For the mix of an application: the size of its largest value. */
  readonly payloadBytes: number;
  readonly keys: number;
  /** From the end of the warm-up to the end of the load. */
  readonly measuredMs: number;
  /** Number of replies, including errors. */
  readonly operations: number;
  readonly operationsPerSecond: number;
  readonly latencyUs: {
    readonly min: number;
    readonly mean: number;
    readonly max: number;
    /** By percentile: `"99.9": 1234`. */
    readonly percentiles: Readonly<Record<string, number>>;
  };
  /** Number of watch events. Only for a mix with watches. */
  readonly watchEvents?: number;
  readonly errorCount: number;
  /** Number of error replies by ZooKeeper's error name. */
  readonly errors: Readonly<Record<string, number>>;
  /** Connections closed by the server, each of which was replaced. */
  readonly connectionsLost: number;
  /** Requests in flight on these connections. */
  readonly requestsLost: number;
  readonly lastLoss: string;
}

/** The progress of a run, reported once a second. */
export interface LoadProgress {
  readonly phase: 'preparing' | 'connecting' | 'warming up' | 'measuring' | 'removing znodes';
  readonly elapsedMs: number;
  /** Since the last report. */
  readonly operationsPerSecond: number;
  readonly errorCount: number;
  readonly connectionsLost: number;
}

/** Connects, observes and stops a run. */
export interface LoadControl {
  /** Default: without TLS. */
  readonly dial?: Dial;
  readonly onProgress?: (progress: LoadProgress) => void;
  /** Stops the load early. The result has the measurements up to then. */
  readonly signal?: AbortSignal;
}

/**
 * Creates the znodes, opens the connections, generates the load, deletes the znodes, and returns
 * the measurements.
 *
 * @throws Error when no server can be reached or the znodes cannot be created
 */
export async function runLoad(
  options: BenchOptions,
  control: LoadControl = {},
): Promise<LoadResult> {
  const run = new LoadRun(options, control);
  try {
    await run.prepare();
    await run.connect().catch(async (error: unknown) => {
      // The failure to connect is the one to report.
      await run.removeZnodes().catch(() => {});
      throw error;
    });
    const result = await run.measure();
    await run.removeZnodes();
    return result;
  } finally {
    await run.close();
  }
}

class LoadRun {
  readonly #options: BenchOptions;
  readonly #control: LoadControl;
  readonly #workload: Workload;
  readonly #recorder: Recorder = new Recorder();
  readonly #connections: LoadConnection[] = [];
  readonly #startMs: number = performance.now();
  /** Sessions are idle while thousands of others are opened, and while they wait for an event. */
  readonly #pings: NodeJS.Timeout;
  #reports: NodeJS.Timeout | undefined;

  constructor(options: BenchOptions, control: LoadControl) {
    this.#options = options;
    this.#control = control;
    // Concurrent runs, and runs after a crashed one, must not create the same names.
    const runName = Math.floor(Math.random() * 2 ** 32).toString(16);
    const root = options.root === '/' ? '' : options.root;
    const names = { keyPrefix: `${root}/k`, createdPrefix: `${root}/c${runName}-` };
    this.#workload = workloadOf(options, names);
    this.#pings = setInterval(() => {
      const nowMs = performance.now();
      for (const connection of this.#connections) connection.keepAlive(nowMs);
    }, keepAliveIntervalMs);
  }

  /** Opens the first connection and creates the root and the keys. */
  async prepare(): Promise<void> {
    this.#begin('preparing');
    const connection = this.#newConnection(0);
    await connection.connect();
    this.#connections.push(connection);
    for (const path of ancestorsAndSelf(this.#options.root)) {
      await this.#runToEnd(connection, new SequenceSource(createPathTemplate(path), 1));
    }
    for (const source of this.#workload.creations()) await this.#runToEnd(connection, source);
  }

  /** Opens the remaining connections. */
  async connect(): Promise<void> {
    const { connections } = this.#workload;
    this.#begin('connecting');
    while (this.#connections.length < connections) {
      const first = this.#connections.length;
      const count = Math.min(concurrentConnects, connections - first);
      const dialled = Array.from({ length: count }, (_, i) => this.#newConnection(first + i));
      this.#connections.push(...dialled);
      await Promise.all(dialled.map((connection) => connection.connect()));
    }
  }

  /** Generates load on all connections, for the warm-up and then for the measurement. */
  async measure(): Promise<LoadResult> {
    const { depth, warmUpMs, durationMs } = this.#options;
    const load = { depth, recorder: this.#recorder, reconnects: true };
    this.#begin('warming up');
    const ends = this.#connections.map((connection, index) => {
      const source = this.#workload.sourceOf(index, () => connection.resume());
      return connection.run({ ...load, source });
    });
    if (warmUpMs > 0) {
      await this.#wait(warmUpMs);
      this.#recorder.clear();
    }
    this.#begin('measuring');
    const measuringSinceMs = performance.now();
    await this.#wait(durationMs);
    const result = this.#summary(performance.now() - measuringSinceMs);
    this.#workload.stop();
    for (const connection of this.#connections) connection.resume();
    clearInterval(this.#reports);
    const drained = setTimeout(() => {
      for (const connection of this.#connections) connection.destroy();
    }, drainTimeoutMs);
    await Promise.all(ends);
    clearTimeout(drained);
    return result;
  }

  /** Deletes the znodes of the run, unless `keep` is set. */
  async removeZnodes(): Promise<void> {
    const { keep, root } = this.#options;
    const connection =
      this.#connections.find(({ hasSession }) => hasSession) ?? this.#connections[0];
    if (keep || connection === undefined) return;
    this.#begin('removing znodes');
    for (const source of this.#workload.deletions()) await this.#runToEnd(connection, source);
    if (root !== '/') {
      await this.#runToEnd(connection, new SequenceSource(deletePathTemplate(root), 1));
    }
  }

  /** Closes all sessions. */
  async close(): Promise<void> {
    clearInterval(this.#pings);
    clearInterval(this.#reports);
    await Promise.all(this.#connections.map((connection) => connection.close()));
  }

  #newConnection(index: number): LoadConnection {
    const { hosts, sessionTimeoutMs } = this.#options;
    const host = hosts[index % hosts.length] as HostAndPort;
    return new LoadConnection(host, sessionTimeoutMs, this.#control.dial);
  }

  async #runToEnd(connection: LoadConnection, source: RequestSource): Promise<void> {
    const recorder = new Recorder();
    await connection.run({ source, depth: setupDepth, recorder, reconnects: false });
    const harmless = new Set(['NODEEXISTS', 'NONODE', 'NOTEMPTY']);
    const failed = Object.keys(recorder.errorsByName()).filter((name) => !harmless.has(name));
    if (failed.length > 0) {
      const { root } = this.#options;
      throw new Error(
        `Cannot create the znodes under ${root}: the server replied ${failed.join()}`,
      );
    }
  }

  /** Ends early when the run is stopped. */
  #wait(durationMs: number): Promise<void> {
    return delay(durationMs, undefined, { signal: this.#control.signal }).catch(() => {});
  }

  /** Reports the progress of a phase once a second, until the next one begins. */
  #begin(phase: LoadProgress['phase']): void {
    const recorder = this.#recorder;
    let last = { atMs: performance.now(), operations: recorder.latencies.count };
    clearInterval(this.#reports);
    this.#reports = setInterval(() => {
      const now = { atMs: performance.now(), operations: recorder.latencies.count };
      this.#control.onProgress?.({
        phase,
        elapsedMs: now.atMs - this.#startMs,
        operationsPerSecond: ((now.operations - last.operations) * 1000) / (now.atMs - last.atMs),
        errorCount: recorder.errorCount,
        connectionsLost: recorder.connectionsLost,
      });
      last = now;
    }, 1000);
  }

  #summary(measuredMs: number): LoadResult {
    const { latencies, connectionsLost, requestsLost, lastLoss, errorCount } = this.#recorder;
    const { hosts, mix, connections, depth } = this.#options;
    const { payloadBytes, keys } = this.#workload;
    const valueAt = (percent: number) => [String(percent), latencies.percentileUs(percent)];
    return {
      servers: hosts.map(({ host, port }) => `${host}:${port}`),
      mix: formatMix(mix),
      connections,
      depth,
      payloadBytes,
      keys,
      measuredMs,
      operations: latencies.count,
      operationsPerSecond: (latencies.count * 1000) / measuredMs,
      latencyUs: {
        min: latencies.minUs,
        mean: latencies.meanUs,
        max: latencies.maxUs,
        percentiles: Object.fromEntries(percentiles.map(valueAt)) as Record<string, number>,
      },
      ...(workloadNameOf(mix) !== undefined && { watchEvents: this.#recorder.watchEvents }),
      errorCount,
      errors: this.#recorder.errorsByName(),
      connectionsLost,
      requestsLost,
      lastLoss,
    };
  }
}

function workloadOf(options: BenchOptions, names: Names): Workload {
  const name = workloadNameOf(options.mix);
  if (name === undefined) return new KeysWorkload(options, names);
  if (name === 'watchers') return new WatchersWorkload(options, names);
  return new ApplicationWorkload(applications[name], options, names);
}

/** `/a/b` -> `/a`, `/a/b`. */
function ancestorsAndSelf(path: string): string[] {
  const names = path.split('/').filter((name) => name !== '');
  return names.map((_, i) => `/${names.slice(0, i + 1).join('/')}`);
}
