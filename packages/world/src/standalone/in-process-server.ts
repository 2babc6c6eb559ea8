import { createHash } from 'node:crypto';
import {
  type AuditSink,
  type Disk,
  defaultLimits,
  defaultReplicaConfig,
  type Limits,
  type Random,
  type RecoveryReport,
  Replica,
  type ReplicaConfig,
} from '@meerkat/engine';
import { formatLong, formatZxid } from '@meerkat/protocol';
import { nodeGzip } from '../base/node-gzip.ts';
import { simulatedSigner } from '../base/password-signer.ts';
import { ManualClock } from '../ports/manual-clock.ts';
import { ProcessClock } from '../ports/process-clock.ts';
import { SeededRandom } from '../ports/seeded-random.ts';
import { SimulatedAuthenticator } from '../ports/simulated-authenticator.ts';
import { SimulatedDisk, type SimulatedDiskOptions } from '../ports/simulated-disk.ts';
import {
  type SimulatedConnection,
  SimulatedNetwork,
  type SimulatedNetworkOptions,
} from '../ports/simulated-network.ts';

/** Options of a server in this process. All have defaults. */
export interface InProcessServerOptions {
  /** Seeds all random choices. */
  readonly seed?: number;
  /** A clock to share between several servers. */
  readonly clock?: ManualClock;
  readonly config?: Partial<ReplicaConfig>;
  readonly limits?: Partial<Limits>;
  readonly audit?: AuditSink;
  readonly disk?: SimulatedDiskOptions;
  readonly network?: SimulatedNetworkOptions;
  /** Time until the next turn while requests wait for one, ms. Default: 0. */
  readonly turnMs?: number;
}

/** A notice from the replica. */
export interface ServerNotice {
  readonly kind: string;
  readonly detail: string;
}

/**
 * An in-process server: the production replica with a simulated clock, network, disk and random
 * source. Time passes only in `advance`, and the same calls with the same seed give the same
 * results. It can be restarted: `start`, `crash`, `start` again.
 */
export class InProcessServer {
  readonly clock: ManualClock;
  readonly random: SeededRandom;
  readonly config: ReplicaConfig;
  disk: SimulatedDisk;
  /** The notices of the replica since the server was created. */
  readonly notices: ServerNotice[] = [];
  /** Restarts that found anything to recover. */
  lastRecovery: RecoveryReport | null = null;
  /** False after a log failure; nothing is acknowledged from then on. */
  logFailed = false;
  readonly #options: InProcessServerOptions;
  #processClock: ProcessClock | null = null;
  #network: SimulatedNetwork | null = null;
  #replica: Replica | null = null;

  constructor(options: InProcessServerOptions = {}) {
    this.#options = options;
    this.clock = options.clock ?? new ManualClock();
    this.random = new SeededRandom(options.seed ?? 1);
    this.disk = new SimulatedDisk(this.clock, { gzip: nodeGzip, ...options.disk });
    const limits = { ...defaultLimits, ...options.limits };
    this.config = {
      ...defaultReplicaConfig,
      dataDir: '/data',
      dataLogDir: '/data',
      txnLog: { ...defaultReplicaConfig.txnLog, preAllocSizeKb: 64 },
      ...options.config,
      limits,
    };
  }

  /** The running replica. */
  get replica(): Replica {
    if (this.#replica === null) throw new Error('Cannot use the server: it is not running');
    return this.#replica;
  }

  get network(): SimulatedNetwork {
    if (this.#network === null) throw new Error('Cannot use the server: it is not running');
    return this.#network;
  }

  get isRunning(): boolean {
    return this.#replica !== null;
  }

  /** Starts a process from the disk. */
  start(): this {
    const clock = new ProcessClock(this.clock);
    const network = new SimulatedNetwork(
      clock,
      {
        onClientOpened: (id, info) => this.replica.onClientOpened(id, info),
        onClientBytes: (id, bytes, start, end) => this.replica.onClientBytes(id, bytes, start, end),
        onClientClosed: (id) => this.replica.onClientClosed(id),
        onTurnEnd: () => this.replica.onTurnEnd(),
      },
      this.#options.network,
    );
    const disk: Disk = this.disk;
    const random: Random = this.random;
    this.#processClock = clock;
    this.#network = network;
    this.logFailed = false;
    this.#replica = new Replica(
      { clock, network, disk, random },
      this.config,
      {
        onRecovered: (report, orphans) => {
          this.lastRecovery = report;
          if (orphans > 0) this.#note('orphans', String(orphans));
        },
        onLogFailed: (error) => {
          this.logFailed = true;
          this.#note('log-failed', error.message);
        },
        onSlowSync: (elapsedMs) => this.#note('slow-sync', String(elapsedMs)),
        onSnapshotWritten: (snapshot) => this.#note('snapshot', formatZxid(snapshot.zxid)),
        onSnapshotFailed: (error) => this.#note('snapshot-failed', error.message),
        onClientRefused: (kind, _connection, _address, detail) => this.#note(kind, detail),
        onSessionExpired: (hi, lo) => this.#note('session-expired', formatLong(hi, lo)),
        onSoftQuotaExceeded: (path) => this.#note('soft-quota', path),
        onWriteRefused: (reason) => this.#note('write-refused', reason),
      },
      {
        audit: this.#options.audit,
        passwordSigner: simulatedSigner('alone'),
        digestHash: (bytes) => createHash('sha1').update(bytes).digest(),
        authenticator: this.config.access.saslEnabled ? new SimulatedAuthenticator(clock) : null,
        admitSession: () => true,
        requestTurn: (run) => clock.after(this.#options.turnMs ?? 0, run),
      },
    );
    this.#replica.start();
    return this;
  }

  /** A client connects from `address`. */
  connect(address?: string): SimulatedConnection {
    return this.network.connect(address);
  }

  /** Runs all due actions, and those that they cause, without advancing the clock. */
  settle(): void {
    this.clock.advance(0);
  }

  /** Advances the clock by `ms` and runs the actions that become due. */
  advance(ms: number): void {
    this.clock.advance(ms);
  }

  /** Pauses the process for `ms` while the clock advances. */
  pause(ms: number): void {
    this.#processClock?.pause(ms);
    this.clock.advance(ms);
  }

  /** The power is cut: the next `start` finds the disk as a crash leaves it. */
  crash(): void {
    this.#endLife();
    this.disk = this.disk.crash(this.random);
  }

  /** The process is killed: nothing that it wrote is lost. */
  kill(): void {
    this.#endLife();
    this.disk = this.disk.endProcess();
  }

  /** Stops gracefully; the log is durable then. */
  stop(): void {
    let isDone = false;
    this.replica.close(() => {
      isDone = true;
    });
    for (let steps = 0; !isDone; steps++) {
      if (steps > stepsToStopMax || !this.clock.step()) throw new Error('Cannot stop the server');
    }
    this.#endLife();
    this.disk = this.disk.endProcess();
  }

  #endLife(): void {
    this.#processClock?.stop();
    this.#network?.cutAll();
    this.#replica = null;
    this.#network = null;
  }

  #note(kind: string, detail: string): void {
    this.notices.push({ kind, detail });
  }
}

const stepsToStopMax = 100_000;
