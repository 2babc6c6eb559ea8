import { createHash } from 'node:crypto';
import {
  DiskError,
  type MemberRole,
  parseQuorumConfig,
  type QuorumConfig,
  Replica,
  type ReplicaConfig,
  type RoleDetail,
  StorageError,
} from '@meerkat/engine';
import { assert, formatLong, formatZxid } from '@meerkat/protocol';
import type { ManualClock } from '../world/manual-clock.ts';
import { ProcessClock, type ProcessClockOptions } from '../world/process-clock.ts';
import { SeededRandom } from '../world/seeded-random.ts';
import { SimulatedAuthenticator } from '../world/simulated-authenticator.ts';
import {
  type DiskOrder,
  SimulatedDisk,
  type SimulatedDiskOptions,
} from '../world/simulated-disk.ts';
import type { PeerFabric, SimulatedPeerNetwork } from '../world/simulated-peer-network.ts';
import { ClientPort } from './client-port.ts';
import { ConfigurationFiles } from './configuration-files.ts';
import { describeReason } from './describe-reason.ts';

/** How a member's life ends: the power with what the disk had not got, or the process alone. */
export type EndOfLife = 'power' | 'kill';

/** Thrown through the engine when its process dies in the middle of what it does. */
export class ProcessDied extends Error {
  override readonly name: string = 'ProcessDied';
  readonly member: EnsembleMember;
  readonly how: EndOfLife;
  constructor(member: EnsembleMember, how: EndOfLife) {
    super(`the process of member ${member.id} died`);
    this.member = member;
    this.how = how;
  }
}

/** How the disks of a member behave. */
export interface MemberDiskOptions extends SimulatedDiskOptions {
  /** See `DrawnStorage`. */
  readonly snapshotDelayMs?: number;
  /** See `DrawnStorage`. */
  readonly onlyLogsGetSlow?: boolean;
}

/** Receives the events of running members. */
export interface EnsembleMemberEvents {
  /**
   * A transaction was applied to the tree, which stood at `before`; `bytes[start, end)` is valid
   * during the call.
   */
  onApplied(
    member: EnsembleMember,
    bytes: Uint8Array,
    start: number,
    end: number,
    before: number,
  ): void;
  onRole(member: EnsembleMember, role: MemberRole, detail: RoleDetail): void;
  onSessionExpired(member: EnsembleMember, session: string): void;
  /** A snapshot is durable and has its name. */
  onSnapshotWritten?(member: EnsembleMember, elapsedMs: number): void;
  /** It does not trust its disk, or cannot cut its log, and asks its leader for everything. */
  onDistrusted?(member: EnsembleMember, why: string): void;
  /** Another configuration is in force, it says. */
  onMembersChanged?(member: EnsembleMember, text: string): void;
  /** A link to another member is closed by this one, or its role has ended. */
  onLinkLost?(member: EnsembleMember, why: string): void;
  /** A line for the trace. */
  onNotice(member: EnsembleMember, text: string): void;
  /**
   * The process has ended itself and must be started again; `isDataLost` when its disk cannot be
   * trusted.
   */
  onEnded(member: EnsembleMember, why: string, isDataLost: boolean): void;
}

/**
 * One member of a simulated ensemble, life after life: the replica of production on simulated
 * ports. Owns its disk, which survives a life, and plays the shell.
 */
export class EnsembleMember {
  readonly id: number;
  readonly host: string;
  /** Of this life, or the next one. */
  config: ReplicaConfig;
  readonly files: ConfigurationFiles;
  disk: SimulatedDisk;
  role: MemberRole = 'looking';
  /** Since when it has that role, in everybody's time. */
  roleSinceMs = 0;
  /** The epoch of the present role. */
  epoch = 0;
  /** The members by what it has in force. */
  members: QuorumConfig | null;
  /**
   * The newest version that the member reported as active; -1 after an operator has replaced its
   * configuration files.
   */
  toldVersion = 0;
  /**
   * An operator has replaced its configuration files, and it has not served since. Its epochs are
   * older than the files.
   */
  isGivenMembers = false;
  /** How often it was started. */
  lives = 0;
  /**
   * Where its history ends: a transaction, or the beginning of an epoch when it was sent a snapshot
   * that stood there. Not the beginning of an epoch that it leads itself.
   */
  historyZxid = 0;
  /** Its disk lost what it had acknowledged, and it has not taken its state from a leader since. */
  isDamaged = false;
  /** Files on its disk were damaged. Old ones may still be there once it serves again. */
  hasDamagedFiles = false;
  /** It has joined with an empty disk, and has not taken its state from a leader yet. */
  isEmpty = false;
  /**
   * Digests that did not agree while it read a disk that was damaged; what it read is not what it
   * serves.
   */
  mismatchesOnDamagedDisk = 0;
  /** It reads what is on its disk. */
  isStarting = false;
  /** Which orders to the disk fail, and how. */
  diskFault: (order: DiskOrder) => string | null = () => null;
  /**
   * How much longer each order to the disk takes than usual, ms; to that of the logs alone when
   * only they get slow.
   */
  diskDelayMs = 0;
  clockOptions: ProcessClockOptions = {};
  /** Old files are being removed. */
  isPurging = false;
  /** How often its wall clock has jumped. */
  wallJumps = 0;
  readonly #shared: ManualClock;
  readonly #fabric: PeerFabric;
  readonly #events: EnsembleMemberEvents;
  readonly #random: SeededRandom;
  readonly #diskOptions: MemberDiskOptions;
  #stillUntilMs = 0;
  /** Pauses of this life, the newest last. */
  #pauses: { readonly untilMs: number; readonly ms: number }[] = [];
  #process: ProcessClock | null = null;
  #peers: SimulatedPeerNetwork | null = null;
  #clients: ClientPort | null = null;
  #replica: Replica | null = null;
  /** Orders to disk or network until it dies; 0 is never. */
  #operationsUntilCrash = 0;
  #crashKind: EndOfLife = 'power';

  constructor(
    id: number,
    config: ReplicaConfig,
    options: { clock: ManualClock; fabric: PeerFabric; seed: number; disk: MemberDiskOptions },
    events: EnsembleMemberEvents,
  ) {
    this.id = id;
    this.host = `host${id}`;
    this.config = config;
    this.members = config.ensemble?.members ?? null;
    this.files = new ConfigurationFiles(config.dataDir);
    this.#shared = options.clock;
    this.#fabric = options.fabric;
    this.#events = events;
    this.#random = new SeededRandom(options.seed);
    this.#diskOptions = options.disk;
    this.disk = new SimulatedDisk(options.clock, options.disk);
    // As `zkServer-initialize.sh` does: this database is meant to be empty.
    this.disk.place(`${config.dataDir}/initialize`, new Uint8Array(0));
  }

  /** It has taken part in this epoch before its first life. */
  beginIn(epoch: number): void {
    const text = new TextEncoder().encode(String(epoch));
    for (const name of ['acceptedEpoch', 'currentEpoch']) {
      this.disk.place(`${this.snapshotDirectory}/${name}`, text);
    }
  }

  /** Whether it votes; a server that is alone does. */
  get isVoter(): boolean {
    return this.members === null || this.members.members.get(this.id)?.type === 'participant';
  }

  /** Where its snapshots and epochs lie. */
  get snapshotDirectory(): string {
    return `${this.config.dataDir}/version-2`;
  }

  /** Where its logs lie. */
  get logDirectory(): string {
    return `${this.config.dataLogDir}/version-2`;
  }

  get isUp(): boolean {
    return this.#replica !== null;
  }

  /** The replica of this life, null while it is down. */
  get replica(): Replica | null {
    return this.#replica;
  }

  /** Where it awaits clients. */
  get clientPort(): number {
    return this.members?.members.get(this.id)?.client?.port ?? clientPort;
  }

  /** Whether it serves clients. */
  get isServing(): boolean {
    return this.#replica !== null && (this.config.ensemble === null || this.role !== 'looking');
  }

  get isStandingStill(): boolean {
    return this.#process?.isStandingStill ?? false;
  }

  /** The last zxid in its tree; 0 while it is down. */
  get lastProcessedZxid(): number {
    return this.#replica?.state.lastProcessedZxid ?? 0;
  }

  /** Starts a process on what is on the disk. False: it cannot start, and ends in a moment. */
  start(): boolean {
    assert(this.#replica === null, 'a member that is up is not started');
    this.lives += 1;
    this.role = 'looking';
    this.historyZxid = 0;
    this.#readMembers();
    const process = new ProcessClock(this.#shared, this.clockOptions);
    const peers = this.#fabric.networkOf(this.host, process);
    const network = new ClientPort(peers);
    this.#clients = network;
    this.#process = process;
    this.#peers = peers;
    this.#pauses = [];
    this.isPurging = false;
    this.#interceptOperations(process, peers);
    const replica = this.#newReplica(process, peers, network);
    this.#replica = replica;
    this.#tap(replica);
    this.isStarting = true;
    try {
      replica.start();
    } catch (error) {
      this.#failedToStart(error);
      return false;
    } finally {
      this.isStarting = false;
    }
    this.mismatchesOnDamagedDisk = this.isDamaged ? replica.applier.digestMismatches : 0;
    peers.onTurnEnd = () => {
      replica.onTurnEnd();
      this.look();
    };
    network.open(replica, () => this.isServing);
    network.listen({ host: this.host, port: this.clientPort });
    this.look();
    return true;
  }

  /** To be called after everything that happens to it: notes where its tree stands. */
  look(): void {
    const zxid = this.lastProcessedZxid;
    if (this.role !== 'leading' || zxid % 2 ** 32 !== 0) this.historyZxid = zxid;
  }

  /** It is gone, with all but what its disk holds. */
  crash(how: EndOfLife): void {
    this.#process?.stop();
    this.#peers?.crash();
    this.#replica = null;
    this.role = 'looking';
    this.#operationsUntilCrash = 0;
    this.disk =
      how === 'power' ? this.disk.crash(this.#random) : this.disk.endProcess(this.#diskOptions);
  }

  /** It will die at the `orders`-th order from now on that it gives to its disk or the network. */
  crashAfter(orders: number, how: EndOfLife): void {
    this.#operationsUntilCrash = orders;
    this.#crashKind = how;
  }

  /** It stands still for a while, as under SIGSTOP. */
  standStill(ms: number): void {
    this.#process?.standStill(ms);
    const untilMs = this.#shared.monotonicMs() + ms;
    this.#stillUntilMs = Math.max(this.#stillUntilMs, untilMs);
    this.#pauses.push({ untilMs, ms });
  }

  /** It goes on before its time. */
  resume(): void {
    this.#process?.resume();
  }

  /**
   * How long it has stood still since, ms; at least what it was, not more than all pauses together.
   */
  stoodStillMs(sinceMs: number): number {
    let sum = 0;
    for (const { untilMs, ms } of this.#pauses) if (untilMs >= sinceMs) sum += ms;
    return sum;
  }

  /** Whether it has stood still at any time since. */
  stoodStillSince(ms: number): boolean {
    return this.#stillUntilMs >= ms;
  }

  /** Its wall clock jumps. */
  jumpWallClock(ms: number): void {
    if (this.#process !== null) this.#process.wallOffsetMs += ms;
    this.wallJumps += 1;
  }

  /** The time of its wall clock; 0 while it is down. */
  get wallMs(): number {
    return this.#process?.wallMs() ?? 0;
  }

  /** Its disk is replaced by an empty one. */
  wipe(): void {
    assert(this.#replica === null, 'only what is down is wiped');
    const disk = new SimulatedDisk(this.#shared, this.#diskOptions);
    // Its configuration does not lie where its data does.
    this.files.move(this.disk, disk);
    this.disk = disk;
    this.hasDamagedFiles = false;
  }

  /** Stops in good order; `done` is called when it is down. */
  stop(done: () => void): void {
    const replica = this.#replica;
    if (replica === null) return done();
    replica.close(() => {
      this.#shared.after(0, () => {
        if (this.#replica === replica) this.crash('kill');
        done();
      });
    });
  }

  #newReplica(process: ProcessClock, peers: SimulatedPeerNetwork, network: ClientPort): Replica {
    return new Replica(
      { clock: process, network, disk: this.disk, random: this.#random, peers },
      this.config,
      {
        onRecovered: (report) => {
          this.#note(`recovered at ${formatZxid(Math.max(0, report.lastZxid))}`);
        },
        onLogFailed: (error) => this.#end(`its log failed: ${error.message}`, false),
        onSlowSync: () => {},
        onSnapshotWritten: (snapshot) => {
          this.#note(`snapshot ${formatZxid(snapshot.zxid)}`);
          this.#events.onSnapshotWritten?.(this, snapshot.elapsedMs);
        },
        onSnapshotFailed: (error) => this.#note(`a snapshot failed: ${error.message}`),
        onClientRefused: (kind, _connection, address, detail) =>
          this.#note(`refuses ${address}, ${kind}: ${detail}`),
        onSessionExpired: (hi, lo) => this.#events.onSessionExpired(this, formatLong(hi, lo)),
        onSoftQuotaExceeded: () => {},
        onWriteRefused: (reason) => this.#note(reason),
        ensemble: {
          onRole: (role, detail) => {
            this.role = role;
            this.roleSinceMs = this.#shared.monotonicMs();
            this.epoch = detail.epoch;
            this.look();
            this.#events.onRole(this, role, detail);
            if (detail.reason !== null && role === 'looking') {
              this.#events.onLinkLost?.(this, describeReason(detail.reason));
            }
          },
          onEnsembleNotice: (kind, peer, text) => {
            this.#note(`${kind}${peer === null ? '' : ` of ${peer}`}: ${text}`);
            if (kind === 'history not trusted') this.#events.onDistrusted?.(this, text);
            if (linkLosses.has(kind)) this.#events.onLinkLost?.(this, text);
          },
          onListenFailed: (failure) => this.#note(describeReason(failure)),
          onEnsembleFailed: (exitCode, failure) => {
            this.#end(`exit ${exitCode}: ${describeReason(failure)}`, false);
          },
          onMembersChanged: (text, version) => this.#membersChanged(text, version),
        },
      },
      {
        digestHash: (bytes) => createHash('sha1').update(bytes).digest(),
        authenticator: this.config.access.saslEnabled ? new SimulatedAuthenticator(process) : null,
        admitSession: () => true,
      },
    );
  }

  /** Reads the configuration files, which count from the start of the process. */
  #readMembers(): void {
    const { ensemble } = this.config;
    const stored = this.files.read(this.disk);
    if (ensemble === null || stored === null) return;
    const { members, proposed } = stored;
    this.members = members;
    this.config = { ...this.config, ensemble: { ...ensemble, members, proposedMembers: proposed } };
  }

  #membersChanged(text: string, version: number): void {
    this.#note(`configuration ${formatZxid(version)}`);
    this.members = parseQuorumConfig(text);
    // A committed configuration was proposed to this member before. In an election, it can receive
    // an older one again.
    if (this.role !== 'looking') this.toldVersion = version;
    this.#events.onMembersChanged?.(this, text);
    if (this.config.ensemble?.dynamicFile !== null) this.files.point(this.disk, version);
    this.toldVersion = version;
    // As the server around the engine does: those who are connected stay.
    this.#clients?.listen({ host: this.host, port: this.clientPort });
  }

  /** Listens to every transaction that reaches the tree, from wherever it comes. */
  #tap(replica: Replica): void {
    const { applier, state } = replica;
    const apply = applier.apply.bind(applier);
    applier.apply = (bytes, start, end, reply, known) => {
      const before = state.lastProcessedZxid;
      const error = apply(bytes, start, end, reply, known ?? null);
      this.#events.onApplied(this, bytes, start, end, before);
      this.look();
      return error;
    };
  }

  /** Counts its orders to disk and network, for the faults. */
  #interceptOperations(process: ProcessClock, peers: SimulatedPeerNetwork): void {
    peers.beforeSend = () => this.#countDownToCrash();
    this.disk.process = process;
    this.disk.delayMs = (path) => this.#delayMs(path);
    this.disk.onWait = (ms) => this.standStill(ms);
    this.disk.fault = (order) => {
      this.#countDownToCrash();
      return this.diskFault(order);
    };
  }

  /** Additional time of a disk operation on a file, ms. */
  #delayMs(path: string): number {
    const { snapshotDelayMs = 0, onlyLogsGetSlow = false } = this.#diskOptions;
    const isSpared = onlyLogsGetSlow && !path.startsWith(`${this.logDirectory}/`);
    const isOfSnapshot = path.includes('/unfinished-');
    return (isSpared ? 0 : this.diskDelayMs) + (isOfSnapshot ? snapshotDelayMs : 0);
  }

  #countDownToCrash(): void {
    if (this.#operationsUntilCrash === 0) return;
    this.#operationsUntilCrash -= 1;
    if (this.#operationsUntilCrash === 0) throw new ProcessDied(this, this.#crashKind);
  }

  #failedToStart(error: unknown): void {
    if (error instanceof ProcessDied) throw error;
    if (!(error instanceof StorageError) && !(error instanceof DiskError)) throw error;
    this.#end(`cannot start: ${error.message}`, error instanceof StorageError);
  }

  #end(why: string, isDataLost: boolean): void {
    const replica = this.#replica;
    this.#shared.after(0, () => {
      if (this.#replica !== replica || replica === null) return;
      this.#events.onEnded(this, why, isDataLost);
    });
  }

  #note(text: string): void {
    this.#events.onNotice(this, text);
  }
}

/** Notices that say that a link was closed. */
const linkLosses = new Set(['learner lost', 'learner refused', 'refused stream']);

/** Where members await clients, learners and elections. */
export const clientPort = 2181;
/** A reconfiguration may give a member one of so many ports for clients, from the usual one on. */
export const clientPortCount = 4;
export const quorumPort = 2888;
export const electionPort = 3888;
/** Where followers await observers, when they do. */
export const observerMasterPort = 2191;
