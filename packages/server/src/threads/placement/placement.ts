import type { Clock, TimerListener } from '@meerkat/engine';
import { serverLimits } from '../../base/limits.ts';
import {
  type ClientConnection,
  type ConnectionEvents,
  ConnectionReceiver,
  Phase,
} from '../../listener/client-connection.ts';
import type { ClientListener } from '../../listener/client-listener.ts';
import type { NodeNetwork } from '../../listener/node-network.ts';
import type { Log } from '../../logging/log.ts';
import type { IoThread } from '../io-thread.ts';
import { IoThreadPool } from '../io-thread-pool.ts';
import type { LentStream } from '../lent-stream.ts';
import type { ProgramTypes } from '../records.ts';
import type { CoreMeter } from './core-meter.ts';
import { type Move, type PlacementRule, recallAll, type Sample } from './placement-rule.ts';

/**
 * Samples the load, and moves plain connections to I/O threads and back as a rule decides. These
 * threads run no TLS, so handshakes never delay a plain client.
 */
export class Placement implements TimerListener {
  readonly #host: PlacementHost;
  readonly #options: PlacementOptions;
  readonly #pool: IoThreadPool<ProgramTypes>;
  readonly #loans = new Map<ClientConnection, { stream: LentStream; thread: Thread }>();
  readonly #lastBusyMs = new WeakMap<Pick<Thread, 'busyMs'>, number>();
  #lastSampleMs = 0;
  #startCount = 0;
  #loanCount = 0;
  #timer = 0;
  #nextMoves: NodeJS.Immediate | undefined;

  constructor(host: PlacementHost, options: PlacementOptions) {
    this.#host = host;
    this.#options = options;
    const program = new URL(import.meta.resolve('#plain-worker'));
    const { clock, log } = host;
    this.#pool = new IoThreadPool<ProgramTypes>(
      { program, settings: null, clock, onReport: () => {} },
      log,
    );
  }

  /** Starts sampling. Threads start when the rule asks for them. */
  start(): void {
    if (this.#options.threadsMax > 0) this.#scheduleSample();
  }

  /** Whether a thread with lent sockets is behind with long replies. */
  get isCongested(): boolean {
    return this.#pool.isCongested;
  }

  /** The values of `mntr` about all I/O threads, including those for TLS. */
  metrics(tls: PoolCounters | null): [string, number][] {
    const sum = (name: keyof PoolCounters): number => this.#pool[name] + (tls?.[name] ?? 0);
    return [
      ['meerkat_io_threads', sum('size')],
      ['meerkat_io_thread_failures', sum('failures')],
      ['meerkat_io_thread_connections', sum('streamCount')],
      ['meerkat_io_thread_moves', this.#loanCount],
    ];
  }

  /** Ends the threads and closes their connections. */
  close(): Promise<void> {
    this.#host.clock.cancelTimer(this.#timer);
    clearImmediate(this.#nextMoves);
    return this.#pool.close();
  }

  onTimer(): void {
    const { rule } = this.#options;
    const { clock, listener, network } = this.#host;
    const durationMs = Math.max(1, clock.monotonicMs() - this.#lastSampleMs);
    const engineLoad = this.#takeLoad(engineThread, durationMs);
    this.#scheduleSample();
    clearImmediate(this.#nextMoves);
    const mayLend =
      engineLoad >= rule.engineLoadMin && network.connections.values().some(isPlainClient);
    if (this.#loans.size === 0 && !mayLend) return rule.onLightLoad?.();
    const threads = this.#pool.responsive;
    const sample = this.#sample(threads, engineLoad, durationMs);
    const needsDescriptors = listener.descriptorUsage >= serverLimits.ioLentUsageMax;
    const plan = needsDescriptors ? recallAll(sample) : rule.decide(sample);
    for (const connection of network.connections.values()) connection.readCount = 0;
    if (plan.startsThread) this.#startThread();
    this.#move(plan.moves, 0, threads);
  }

  get #hasSpareDescriptors(): boolean {
    return this.#host.listener.descriptorUsage < serverLimits.ioLendingUsageMax;
  }

  #scheduleSample(): void {
    const { clock } = this.#host;
    this.#lastSampleMs = clock.monotonicMs();
    this.#timer = clock.startTimer(this.#options.rule.intervalMs(), this, 0);
  }

  /** The first sample after light load also counts older work. A peak needs several samples. */
  #sample(threads: Thread[], engineLoad: number, durationMs: number): Sample<ClientConnection> {
    const { cores, threadsMax } = this.#options;
    const withLoad = (load: number) => ({ load, clients: [] as ClientConnection[] });
    const engine = withLoad(engineLoad);
    const sampled = threads.map((thread) => withLoad(this.#takeLoad(thread, durationMs)));
    for (const connection of this.#host.network.connections.values()) {
      const loan = this.#loans.get(connection);
      if (loan !== undefined) sampled[threads.indexOf(loan.thread)]?.clients.push(connection);
      else if (isPlainClient(connection)) engine.clients.push(connection);
    }
    const totalLoad = sampled.reduce((sum, { load }) => sum + load, engineLoad);
    // Otherwise a thread is starting or could not start.
    const areAllRunning = this.#pool.size === this.#startCount;
    return {
      durationMs,
      engine,
      threads: sampled,
      usableCores: cores?.usableCores(totalLoad) ?? Number.POSITIVE_INFINITY,
      canStartThread: areAllRunning && this.#startCount < threadsMax && this.#hasSpareDescriptors,
    };
  }

  #takeLoad(thread: Pick<Thread, 'busyMs'>, durationMs: number): number {
    const { busyMs } = thread;
    const lastMs = this.#lastBusyMs.get(thread) ?? busyMs;
    this.#lastBusyMs.set(thread, busyMs);
    return Math.min(1, (busyMs - lastMs) / durationMs);
  }

  #startThread(): void {
    this.#startCount += 1;
    this.#host.listener.lentDescriptors += serverLimits.ioThreadDescriptors;
    void this.#pool.start(1);
  }

  #move(moves: readonly Move<ClientConnection>[], start: number, threads: Thread[]): void {
    const end = start + serverLimits.ioMovesPerTurnMax;
    for (const { client, to } of moves.slice(start, end)) {
      if (to === 'engine') this.#loans.get(client)?.stream.recall();
      else this.#lend(client, threads[to] as Thread);
    }
    if (end < moves.length) this.#nextMoves = setImmediate(() => this.#move(moves, end, threads));
  }

  #lend(connection: ClientConnection, thread: Thread): void {
    const { listener, network } = this.#host;
    const original = connection.stream;
    const socket = original.idleSocket ?? null;
    if (socket === null || !thread.isResponsive || !this.#hasSpareDescriptors) return;
    const stream = thread.lend(socket, null, () => {
      connection.stream = original;
      this.#loans.delete(connection);
      listener.lentDescriptors -= 1;
    });
    connection.stream = stream;
    this.#loans.set(connection, { stream, thread });
    listener.lentDescriptors += 1;
    this.#loanCount += 1;
    stream.start(new ConnectionReceiver(connection, network));
  }
}

/** The parts of the server that a placement uses. */
export interface PlacementHost {
  readonly network: Pick<NodeNetwork, 'connections'> & ConnectionEvents;
  readonly listener: Pick<ClientListener, 'descriptorUsage' | 'lentDescriptors'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** The rule of a placement, and its resources. */
export interface PlacementOptions {
  readonly rule: PlacementRule;
  readonly threadsMax: number;
  /** Null to assume that each thread has a core. */
  readonly cores: CoreMeter | null;
}

type Thread = IoThread<ProgramTypes>;
type PoolCounters = Pick<IoThreadPool<ProgramTypes>, 'size' | 'failures' | 'streamCount'>;

const engineThread = {
  get busyMs(): number {
    return performance.eventLoopUtilization().active;
  },
};

/** Sessions of the HTTP API have no socket. */
function isPlainClient({ phase, stream }: ClientConnection): boolean {
  return phase === Phase.client && !stream.secure && 'idleSocket' in stream;
}
