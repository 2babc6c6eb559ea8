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
import {
  type DiskOperation,
  LoopClock,
  type LoopOptions,
  type ManualClock,
  type PeerFabric,
  ProcessClock,
  type ProcessClockOptions,
  SeededRandom,
  SimulatedAuthenticator,
  SimulatedDisk,
  type SimulatedDiskOptions,
  type SimulatedPeerNetwork,
  sha1,
  simulatedSigner,
} from '@meerkat/world';
import type { Electorate } from '../model/electorate.ts';
import { ClientPort } from './client-port.ts';
import { ConfigurationFiles } from './configuration-files.ts';
import { describeReason, linkLosses } from './describe-reason.ts';
import { discardedAudit } from './discarded-audit.ts';
import type { behaveLikeJava } from './java-member.ts';
import { SlowHandshakes } from './slow-handshakes.ts';

/** How a member crashes: a power failure, which loses unsynced data, or only its process. */
export type EndOfLife = 'power' | 'kill';

/** Thrown through the engine when its process dies in the middle of an operation. */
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
  /** A snapshot is durable and has its final name. */
  onSnapshotWritten?(member: EnsembleMember, elapsedMs: number): void;
  /** It is replacing a small file, such as an epoch. */
  onSmallFile?(member: EnsembleMember): void;
  /** It does not trust its disk, or cannot cut its log, and asks its leader for everything. */
  onDistrusted?(member: EnsembleMember, why: string): void;
  /** The member reports a new active configuration. */
  onMembersChanged?(member: EnsembleMember, text: string): void;
  /** A link to another member is closed by this one, or its role has ended. */
  onLinkLost?(member: EnsembleMember, why: string, peer?: number | null): void;
  /** A line for the trace. */
  onNotice(member: EnsembleMember, text: string): void;
  /**
   * The process has stopped itself and must be started again; `isDataLost` when its disk cannot be
   * trusted.
   */
  onEnded(member: EnsembleMember, why: string, isDataLost: boolean): void;
}

/**
 * A member of a simulated ensemble: runs the production replica on simulated ports, in place of the
 * server. Owns the disk, which survives restarts. A life lasts from a start to the next crash or
 * stop.
 */
export class EnsembleMember {
  readonly id: number;
  readonly host: string;
  /** Of this life, or the next one. */
  config: ReplicaConfig;
  readonly files: ConfigurationFiles;
  disk: SimulatedDisk;
  role: MemberRole = 'looking';
  /** Receives the reports of a wait for a leader, which are not in the trace. */
  onWaiting: ((waitedMs: number) => void) | null = null;
  /** When it took that role, on the shared clock. */
  roleSinceMs = 0;
  /** The epoch of the present role. */
  epoch = 0;
  /** The members of its active configuration. */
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
   * taken there. Not the beginning of an epoch that it leads itself.
   */
  historyZxid = 0;
  /** Its disk lost acknowledged data, and it has not taken its state from a leader since. */
  isDamaged = false;
  /** Files on its disk were damaged. Old ones may still be there once it serves again. */
  hasDamagedFiles = false;
  /** Its files have transactions of a standalone server, until it takes its state from a leader. */
  hasOwnWrites = false;
  /** The voters of its `server.N` lines, if those are not the ensemble's. */
  otherList: Electorate | null = null;
  /** It has joined with an empty disk, and has not taken its state from a leader yet. */
  isEmpty = false;
  /**
   * Digest mismatches during recovery from a damaged disk. The member does not serve that state.
   */
  mismatchesOnDamagedDisk = 0;
  /**
   * `behaveLikeJava` if it starts as ZooKeeper 3.8, unless its disk is damaged. It is not imported
   * here, so that the lessons of the playground do not load it.
   */
  java: typeof behaveLikeJava | null = null;
  /** Whether it does so in this life. */
  runsJava = false;
  /** Whether it is recovering from its disk. */
  isStarting = false;
  /** Called when a disk operation begins. It must only observe. */
  onDiskOperation: ((operation: DiskOperation) => void) | null = null;
  /** Decides which disk operations fail, and how. */
  diskFault: (operation: DiskOperation) => string | null = () => null;
  /**
   * Additional latency of each disk operation, ms. Applies only to logs if only their disk gets
   * slow.
   */
  diskDelayMs = 0;
  clockOptions: ProcessClockOptions = {};
  /** Gives its next lives an event loop, in place of `clockOptions`. */
  loopOptions: LoopOptions | null = null;
  loop: LoopClock | null = null;
  /** The time that a unit of work for clients takes, ms. */
  unitMs = 0;
  /** The time that the handshake of a client takes, ms. */
  handshakeMs = 0;
  /** The time that it takes to handle a read from the network, and each further kilobyte, ms. */
  readMs = 0;
  /** Old files are being removed. */
  isPurging = false;
  /** How often its wall clock has jumped. */
  wallJumps = 0;
  readonly #shared: ManualClock;
  readonly #fabric: PeerFabric;
  readonly #events: EnsembleMemberEvents;
  readonly #random: SeededRandom;
  readonly #diskOptions: MemberDiskOptions;
  #syncMs = 0;
  #pausedUntilMs = 0;
  /** Pauses of this life, the newest last. */
  #pauses: { readonly untilMs: number; readonly ms: number }[] = [];
  #process: ProcessClock | null = null;
  #peers: SimulatedPeerNetwork | null = null;
  #clients: ClientPort | null = null;
  #replica: Replica | null = null;
  /** Disk or network operations until it crashes; 0 for never. */
  #operationsUntilCrash = 0;
  #crashKind: EndOfLife = 'power';
  /** Whether this life has ended itself. */
  #hasExited = false;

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

  /** Whether it votes; a standalone server does. */
  get isVoter(): boolean {
    return this.members === null || this.members.members.get(this.id)?.type === 'participant';
  }

  /** The directory of its snapshots and epochs. */
  get snapshotDirectory(): string {
    return `${this.config.dataDir}/version-2`;
  }

  /** The directory of its transaction logs. */
  get logDirectory(): string {
    return `${this.config.dataLogDir}/version-2`;
  }

  /** See `SimulatedDisk`. It lasts through restarts. */
  get syncMs(): number {
    return this.#syncMs;
  }

  set syncMs(ms: number) {
    this.#syncMs = ms;
    this.disk.syncMs = ms;
  }

  get isJava(): boolean {
    return this.java !== null;
  }

  get isUp(): boolean {
    return this.#replica !== null;
  }

  /** The replica of this life, null while it is down. */
  get replica(): Replica | null {
    return this.#replica;
  }

  /** Where it listens for clients. */
  get clientPort(): number {
    return this.members?.members.get(this.id)?.client?.port ?? clientPort;
  }

  /** Whether it serves clients. */
  get isServing(): boolean {
    return this.#replica !== null && (this.config.ensemble === null || this.role !== 'looking');
  }

  get isPaused(): boolean {
    return this.#process?.isPaused ?? false;
  }

  /** The last zxid in its tree; 0 while it is down. */
  get lastProcessedZxid(): number {
    return this.#replica?.state.lastProcessedZxid ?? 0;
  }

  /** Starts a process from the disk. Returns false if it cannot start; it then exits shortly. */
  start(): boolean {
    assert(this.#replica === null, 'a member that is up is not started');
    this.lives += 1;
    this.role = 'looking';
    this.historyZxid = 0;
    this.#readMembers();
    this.loop = this.loopOptions && new LoopClock(this.#shared, this.loopOptions);
    const process = this.loop ?? new ProcessClock(this.#shared, this.clockOptions);
    const peers = this.#fabric.networkOf(this.host, process);
    const endTurn = (): void => peers.onTurnEnd?.();
    const handshakes = new SlowHandshakes(process, () => this.handshakeMs, endTurn);
    const network = new ClientPort(peers, handshakes);
    let owedMs = 0;
    const work = (ms: number): void => {
      // Whole milliseconds need fewer events.
      owedMs += ms;
      if (owedMs >= 1) process.work(Math.floor(owedMs));
      owedMs %= 1;
    };
    network.onWork = (units) => work(units * this.unitMs);
    peers.onRead = (bytes) => {
      if (this.readMs === 0) return;
      const ms = (1 + bytes / 1000) * this.readMs;
      work(ms);
      // To the timers of a slow processor, its work is like a pause.
      this.#notePause(Math.max(this.#pausedUntilMs, this.#shared.monotonicMs()) + ms, ms);
    };
    this.#clients = network;
    this.#process = process;
    this.#peers = peers;
    this.#pauses = [];
    this.isPurging = false;
    this.#interceptOperations(process, peers);
    const replica = this.#newReplica(process, peers, network);
    this.#replica = replica;
    // ZooKeeper serves whatever a damaged disk has, which no other member can prevent.
    this.runsJava = this.isJava && !this.isDamaged && !this.hasDamagedFiles;
    if (this.runsJava) this.java?.(replica, peers, (text) => this.#note(text));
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
    this.mismatchesOnDamagedDisk = 0;
    this.#onFilesRead();
    peers.onTurnEnd = () => {
      replica.onTurnEnd();
      this.recordZxid();
    };
    network.open(replica, () => this.isServing);
    network.listen({ host: this.host, port: this.clientPort });
    this.recordZxid();
    return true;
  }

  /** Records the zxid of its tree. Call it after every event of the member. */
  recordZxid(): void {
    const zxid = this.lastProcessedZxid;
    if (this.role !== 'leading' || zxid % 2 ** 32 !== 0) this.historyZxid = zxid;
  }

  /** Crashes the member. Only its disk state remains. */
  crash(how: EndOfLife): void {
    this.#process?.stop();
    this.#peers?.crash();
    this.#replica = null;
    this.role = 'looking';
    this.#operationsUntilCrash = 0;
    // A process that is killed before it has handled a failed sync leaves bytes in the cache that
    // no program can tell from durable ones. Only a restart of the machine removes them.
    const isCacheLost = how === 'power' || (this.disk.hasLostWrites && !this.#hasExited);
    this.#hasExited = false;
    this.disk = isCacheLost
      ? this.disk.crash(this.#random)
      : this.disk.endProcess(this.#diskOptions);
  }

  /** Schedules a crash at the given number of disk or network operations from now. */
  crashAfter(operations: number, how: EndOfLife): void {
    this.#operationsUntilCrash = operations;
    this.#crashKind = how;
  }

  /** Pauses the process, like SIGSTOP. */
  pause(ms: number): void {
    this.#process?.pause(ms);
    this.#notePause(this.#shared.monotonicMs() + ms, ms);
  }

  /** See `LoopClock`. For the deadlines of the checkers, it is a pause. */
  holdTimers(ms: number): void {
    this.loop?.holdTimers(ms);
    this.#notePause(this.#shared.monotonicMs() + ms, ms);
  }

  #notePause(untilMs: number, ms: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, untilMs);
    this.#pauses.push({ untilMs, ms });
  }

  /** It continues before its time. */
  resume(): void {
    this.#process?.resume();
  }

  /** An upper bound of the time paused since then, ms; at most the sum of all pauses. */
  timePausedMs(sinceMs: number): number {
    let sum = 0;
    for (const { untilMs, ms } of this.#pauses) if (untilMs >= sinceMs) sum += ms;
    return sum;
  }

  /** Whether it was paused at any time since then. */
  wasPausedSince(ms: number): boolean {
    return this.#pausedUntilMs >= ms;
  }

  /** Its wall clock jumps, also for its later lives. */
  jumpWallClock(ms: number): void {
    const { wallOffsetMs = 0 } = this.clockOptions;
    this.clockOptions = { ...this.clockOptions, wallOffsetMs: wallOffsetMs + ms };
    if (this.#process !== null) this.#process.wallOffsetMs += ms;
    this.wallJumps += 1;
  }

  /** The time of its wall clock; 0 while it is down. */
  get wallMs(): number {
    return this.#process?.wallMs() ?? 0;
  }

  /** Replaces its disk with an empty one. */
  wipe(): void {
    assert(this.#replica === null, 'a member is down when its disk is wiped');
    const disk = new SimulatedDisk(this.#shared, this.#diskOptions);
    // The configuration is stored separately from the data.
    this.files.move(this.disk, disk);
    this.disk = disk;
    this.hasDamagedFiles = false;
  }

  /** Stops gracefully; `done` is called when it is down. */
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
        onRecovered: ({ lastZxid }) =>
          this.#note(`recovered at ${formatZxid(Math.max(0, lastZxid))}`),
        onStorageNotice: (text) => this.#note(text),
        onLogFailed: (error) => this.#exit(`its log failed: ${error.message}`, false),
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
            this.recordZxid();
            this.#events.onRole(this, role, detail);
            if (detail.reason !== null && role === 'looking') {
              this.#events.onLinkLost?.(this, describeReason(detail.reason));
            }
          },
          onEnsembleNotice: (kind, peer, text) => {
            this.#note(`${kind}${peer === null ? '' : ` of ${peer}`}: ${text}`);
            if (kind === 'history not trusted') {
              this.#onFilesRead();
              this.#events.onDistrusted?.(this, text);
            }
            if (linkLosses.has(kind)) this.#events.onLinkLost?.(this, text, peer);
          },
          onFirstElection: () => this.onWaiting?.(0),
          onWaiting: ({ waitedMs }) => this.onWaiting?.(waitedMs),
          onListenFailed: (failure) => this.#note(describeReason(failure)),
          onEnsembleFailed: (exitCode, failure) => {
            this.#exit(`exit ${exitCode}: ${describeReason(failure)}`, false);
          },
          onMembersChanged: (text, version) => this.#membersChanged(text, version),
          selectMembers: (_text, version, done) =>
            this.files.point(this.disk, version, (error) => {
              if (error === null) this.toldVersion = version;
              done(error);
            }),
        },
      },
      {
        audit: discardedAudit,
        digestHash: sha1,
        passwordSigner: simulatedSigner(`${this.id}@${this.#shared.monotonicMs()}`),
        authenticator: this.config.access.saslEnabled ? new SimulatedAuthenticator(process) : null,
        admitSession: () => true,
        requestTurn: (run) => peers.requestTurn(run),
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
    const removedSelf = this.files.readRemoved(this.disk, this.id);
    const files = { members, proposedMembers: proposed, removedSelf };
    this.config = { ...this.config, ensemble: { ...ensemble, ...files } };
  }

  #membersChanged(text: string, version: number): void {
    this.#note(`configuration ${formatZxid(version)}`);
    this.members = parseQuorumConfig(text);
    if (this.role !== 'looking') this.toldVersion = version;
    this.#events.onMembersChanged?.(this, text);
    // As in the real server, existing connections stay open.
    this.#clients?.listen({ host: this.host, port: this.clientPort });
  }

  /** Observes every transaction applied to the tree, from any source. */
  #tap(replica: Replica): void {
    const { applier, state } = replica;
    const apply = applier.apply.bind(applier);
    applier.apply = (bytes, start, end, reply, known) => {
      const before = state.lastProcessedZxid;
      let error: ReturnType<typeof apply>;
      try {
        error = apply(bytes, start, end, reply, known ?? null);
      } catch (thrown) {
        // Watch events may have left before the crash, so the transaction counts as committed.
        const isSeen = thrown instanceof ProcessDied && this.isServing;
        if (isSeen) this.#events.onApplied(this, bytes, start, end, before);
        throw thrown;
      }
      this.#events.onApplied(this, bytes, start, end, before);
      this.recordZxid();
      return error;
    };
  }

  /** Counts disk and network operations for fault injection. */
  #interceptOperations(process: ProcessClock, peers: SimulatedPeerNetwork): void {
    peers.beforeSend = () => this.#countDownToCrash();
    this.disk.process = process;
    this.disk.syncMs = this.#syncMs;
    this.disk.delayMs = (path) => this.#delayMs(path);
    this.disk.onWait = (ms) => this.pause(ms);
    this.disk.fault = (operation) => {
      this.#countDownToCrash();
      this.onDiskOperation?.(operation);
      if (operation.kind === 'replace') this.#events.onSmallFile?.(this);
      return this.diskFault(operation);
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
    this.#exit(`cannot start: ${error.message}`, error instanceof StorageError);
  }

  #exit(why: string, isDataLost: boolean): void {
    const replica = this.#replica;
    this.#shared.after(0, () => {
      if (this.#replica !== replica || replica === null) return;
      this.#hasExited = true;
      this.#events.onEnded(this, why, isDataLost);
    });
  }

  /** A member reads its files at the start, and again if it cannot store its leader's snapshot. */
  #onFilesRead(): void {
    if (this.isDamaged) this.mismatchesOnDamagedDisk = this.replica?.applier.digestMismatches ?? 0;
  }

  #note(text: string): void {
    this.#events.onNotice(this, text);
  }
}

/** The ports for clients, learners and elections. */
export const clientPort = 2181;
/** The number of client ports that a reconfiguration chooses from, starting at the usual one. */
export const clientPortCount = 4;
export const quorumPort = 2888;
export const electionPort = 3888;
/** The port on which followers accept observers, if enabled. */
export const observerMasterPort = 2191;
