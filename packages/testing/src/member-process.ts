import { createHash, createHmac, randomUUID } from 'node:crypto';
import { type Random, Replica, type ReplicaConfig } from '@meerkat/engine';
import {
  type PeerFabric,
  ProcessClock,
  type SimulatedConnection,
  SimulatedNetwork,
  type SimulatedPeerNetwork,
} from '@meerkat/world';
import type { EnsembleTime } from './ensemble-time.ts';
import type { MemberWords, StartedMember } from './hooks/index.ts';
import { ProcessDisk } from './process-disk.ts';
import type { Storage } from './storage.ts';

/** The environment of a process. */
export interface MemberProcessOptions {
  readonly time: EnsembleTime;
  readonly storage: Storage;
  readonly random: Random;
  readonly config: ReplicaConfig;
  /** The network between members, and the host name of this one. */
  readonly fabric: PeerFabric;
  readonly peerHost: string;
  readonly createWords: (run: Pick<StartedMember, 'replica' | 'clock' | 'disk'>) => MemberWords;
  /** Called when the replica has failed, where a server process would exit. */
  readonly onFailed: () => void;
}

/**
 * One run of a member: the replica of the production server on simulated ports, with a clock that
 * can be paused.
 */
export class MemberProcess {
  readonly replica: Replica;
  readonly words: MemberWords;
  readonly #clock: ProcessClock;
  readonly #network: SimulatedNetwork;
  readonly #peers: SimulatedPeerNetwork;
  readonly #disk: ProcessDisk;
  readonly #time: EnsembleTime;
  readonly #storage: Storage;

  constructor(options: MemberProcessOptions) {
    const { time, storage, random } = options;
    const clock = new ProcessClock(time.clock);
    this.#time = time;
    this.#storage = storage;
    this.#clock = clock;
    this.#disk = new ProcessDisk(storage.disk, {
      schedule: (action) => {
        clock.after(0, action);
        time.wake();
      },
      onRequestStarted: () => {
        if (storage.isReal) time.diskRequestStarted();
      },
      onRequestFinished: () => {
        if (storage.isReal) time.diskRequestFinished();
      },
    });
    this.#network = new SimulatedNetwork(clock, {
      onClientOpened: (id, info) => this.replica.onClientOpened(id, info),
      onClientBytes: (id, bytes, start, end) => this.replica.onClientBytes(id, bytes, start, end),
      onClientClosed: (id) => this.replica.onClientClosed(id),
      onTurnEnd: () => this.replica.onTurnEnd(),
    });
    const peers = options.fabric.networkOf(options.peerHost, clock);
    this.#peers = peers;
    peers.onTurnEnd = () => this.replica.onTurnEnd();
    this.replica = new Replica(
      { clock, network: this.#network, disk: this.#disk, random, peers },
      options.config,
      {
        onRecovered() {},
        onLogFailed: () => options.onFailed(),
        onSlowSync() {},
        onSnapshotWritten() {},
        onSnapshotFailed() {},
        onClientRefused() {},
        onSessionExpired() {},
        onSoftQuotaExceeded() {},
        onWriteRefused() {},
        ensemble: {
          onRole: (role, detail) => this.words.onRole(role, detail),
          onEnsembleNotice() {},
          onListenFailed() {},
          onEnsembleFailed: () => options.onFailed(),
          onMembersChanged() {},
        },
      },
      {
        passwordSigner: {
          drawSecret: () => randomUUID(),
          sign: (secret, message) => createHmac('sha256', secret).update(message).digest(),
        },
        digestHash: (bytes) => createHash('sha1').update(bytes).digest(),
        admitSession: () => true,
      },
    );
    this.words = options.createWords({ replica: this.replica, clock, disk: this.#disk });
  }

  /**
   * Recovers the database and starts to serve.
   *
   * @throws StorageError | DiskError when recovery fails
   */
  start(): Promise<void> {
    return this.#time.run(() => {
      this.replica.start();
    });
  }

  /** Connects a client with the given address. */
  connect(address: string): SimulatedConnection {
    const connection = this.#network.connect(address);
    this.#time.wake();
    return connection;
  }

  /** Pauses the process until `resume`, like SIGSTOP. */
  pause(): void {
    this.#clock.pause(Number.POSITIVE_INFINITY);
  }

  /** Resumes the process, like SIGCONT. */
  resume(): void {
    this.#clock.resume();
    this.#time.wake();
  }

  /** Stops the process after its log is durable. */
  async stop(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#time.run(() => this.replica.close(resolve)).catch(reject);
    });
    await this.kill();
  }

  /** Ends the process at once, like SIGKILL. Connections are closed; written data is kept. */
  async kill(): Promise<void> {
    this.#clock.stop();
    this.#peers.crash();
    this.#network.cutAll();
    await this.#storage.release(this.#disk);
  }
}
