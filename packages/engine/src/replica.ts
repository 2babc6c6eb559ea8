import { assert } from '@meerkat/protocol';
import { createSchemes, type SchemeHost } from './access/scheme-table.ts';
import type { AuditSink } from './audit/audit-records.ts';
import type { AuthorTracker } from './audit/author-tracker.ts';
import type { Authenticator } from './authentication/authenticator.ts';
import type { ConnectionId, DiskError, Ports, TimerListener } from './base/ports.ts';
import type { ReplicaConfig } from './base/replica-config.ts';
import type { OpenedClient } from './connections/client-connection.ts';
import { createReplicaState } from './create-replica-state.ts';
import { Database } from './database/database.ts';
import type { NeededFile } from './database/needed-files.ts';
import { loadPasswords } from './database/password-file.ts';
import type { Veto } from './database/recovery.ts';
import type { ReplicaEvents } from './database/replica-events.ts';
import { ReplicaStorage } from './database/replica-storage.ts';
import { databaseMissing } from './database/start-table.ts';
import { Member } from './replication/member.ts';
import { ClientIntake } from './requests/client-intake.ts';
import { LeaderDuties } from './requests/leader-duties.ts';
import { PasswordChange } from './requests/password-change.ts';
import { WritePipeline } from './requests/writes/write-pipeline.ts';
import type { PasswordSigner } from './sessions/session-passwords.ts';
import type { DataDirectories, RecoveryReport, TransactionLog } from './storage/index.ts';
import type { ReplicaState } from './transactions/replica-state.ts';
import { TransactionApplier } from './transactions/transaction-applier.ts';

/** Services of the server that a replica uses besides the ports. */
export interface ReplicaHost extends SchemeHost {
  readonly passwordSigner: PasswordSigner;
  /** The SASL mechanisms for clients. Default: none. */
  readonly authenticator?: Authenticator | null;
  /** Receives the writes of this replica's clients. Default: they are not recorded. */
  readonly audit?: AuditSink | undefined;
  /** Receives the writes that this replica turns into transactions. Default: none. */
  readonly authors?: AuthorTracker | null;
  /** Returns whether another session may be created or renewed now (`connection_throttle_…`). */
  admitSession(isRenewal: boolean): boolean;
  /**
   * Calls back as soon as due timers, ready sockets and new connections are handled. Default: a
   * timer without a delay.
   */
  requestTurn?(run: () => void): void;
}

/**
 * A replica: connects sessions, tree, watches, requests and storage. Used in production and in the
 * simulator, standalone or, with `config.ensemble`, as a member of an ensemble.
 *
 * The server has to call `start` once, pass on the events of clients, and call `onTurnEnd` after
 * each batch of events, including those of other members: the log, replies and packets are written
 * only then. It has to call `close` before it releases the ports. Timers and disk operations end
 * their turns themselves.
 */
export class Replica implements TimerListener {
  readonly state: ReplicaState;
  readonly intake: ClientIntake;
  readonly applier: TransactionApplier;
  readonly config: ReplicaConfig;
  /** The replica's part in the ensemble; null for a standalone server. */
  readonly member: Member | null;
  readonly #ports: Ports;
  readonly #events: ReplicaEvents;
  readonly #host: ReplicaHost;
  readonly #database: Database;
  readonly #storage: ReplicaStorage;
  readonly #duties: LeaderDuties;
  readonly #passwordChange: PasswordChange;
  readonly #beatMs: number;
  /** Monotonic time of the last beat, ms. */
  #beatenMs = 0;
  #pipeline: WritePipeline | null = null;
  #isClosed = false;
  /** Whether another turn is scheduled for work that the last one has left: at once, by a timer. */
  #isTurnRequested = false;
  #isTurnDue = false;

  constructor(ports: Ports, config: ReplicaConfig, events: ReplicaEvents, host: ReplicaHost) {
    this.#ports = ports;
    this.#events = events;
    this.#host = host;
    this.config = config;
    const schemes = createSchemes(config, host);
    const { audit, authors, passwordSigner } = host;
    this.state = createReplicaState(ports, config, events, schemes, audit, authors, passwordSigner);
    this.intake = new ClientIntake(this.state, {
      network: ports.network,
      clock: ports.clock,
      authenticator: host.authenticator ?? null,
      endTurn: () => this.onTurnEnd(),
      admitSession: (isRenewal) => host.admitSession(isRenewal),
      notice: (kind, connection, detail, limit) =>
        events.onClientRefused(kind, connection.id, connection.address, detail, limit),
      onOverQuota: ({ id, address }) => events.onClientOverQuota?.(id, address),
    });
    this.applier = new TransactionApplier(this.state, this.intake.watchEvents);
    this.#database = new Database(this.state, this.applier, ports.clock);
    this.#storage = this.#newStorage();
    this.state.historyId = () => {
      const { record } = this.#storage.history;
      return record?.isFinal ? record.id : null;
    };
    this.#beatMs = Math.min(beatMsMax, Math.ceil(config.tickTimeMs / 2));
    this.#duties = new LeaderDuties(this.state, this.intake, ports.clock, this.#beatMs, events);
    this.#passwordChange = new PasswordChange(this.state.passwords, this.intake);
    this.member = config.ensemble === null ? null : this.#newMember();
  }

  /**
   * Whether clients are served. A standalone replica always serves, a member only while it has a
   * leader.
   */
  get isServing(): boolean {
    return this.intake.isServing;
  }

  /** The data directories; null before `start`. */
  get directories(): DataDirectories | null {
    return this.#storage.directories;
  }

  /** The current log; null before `start`. */
  get log(): TransactionLog | null {
    return this.#storage.log;
  }

  /** See `ReplicaStorage.busyMs`. */
  get diskBusyMs(): number {
    return this.#storage.busyMs;
  }

  get isWritingSnapshot(): boolean {
    return this.#storage.snapshots.isWriting;
  }

  /** The paths of the snapshots that the last recovery could not use. */
  get damagedSnapshots(): readonly string[] {
    return this.#storage.recovery.damagedSnapshots;
  }

  /** The files that the next start will read. */
  get neededFiles(): readonly NeededFile[] {
    return this.#storage.needed.watched;
  }

  /** Resets all counters, for `srst`. */
  resetCounters(): void {
    this.intake.counters.reset();
    this.intake.replies.reset();
    this.applier.digestMismatches = 0;
    Object.assign(this.state.tree.ttlCounts, { created: 0, deleted: 0 });
    for (const summary of Object.values(this.state.watches.firedCounts)) summary.reset();
    this.log?.syncTime.reset();
    this.log?.groupSizes.reset();
  }

  /**
   * Recovers the database, then starts to serve, or to look for a leader.
   *
   * @throws StorageError when the data cannot be trusted
   * @throws DiskError when it cannot be read
   */
  start(veto: Veto | null = null): RecoveryReport {
    const { clock } = this.#ports;
    const startMs = clock.monotonicMs();
    const report = this.#storage.recovery.recover(veto);
    this.#countRecovery(report, startMs, clock.monotonicMs());
    this.state.sessions.startIds(this.config.serverId, clock.wallMs());
    this.#startPasswords(report);
    if (this.member === null) this.#startAlone(report);
    else this.#startMember(this.member, report);
    clock.startTimer(this.#untilBeatMs(clock.monotonicMs()), this, TimerToken.beat);
    return report;
  }

  #startPasswords(report: RecoveryReport): void {
    const { passwords } = this.state;
    const { hasOtherProgramRun } = this.#storage.recovery.start;
    const warning = loadPasswords(this.#ports.disk, report, passwords, hasOtherProgramRun);
    if (warning !== null) this.#events.onStorageNotice?.(warning);
    const isAlone = this.member === null && report.lastZxid >= 0;
    if (isAlone) passwords.choose(this.config.publicSessionPasswords);
    this.#storage.storePasswords();
    passwords.onChanged = (before) => {
      this.#storage.storePasswordsLater();
      this.#events.onPasswordsChanged?.(passwords.state, before);
    };
  }

  #startAlone(report: RecoveryReport): void {
    if (report.lastZxid === -1) throw databaseMissing(report);
    const orphans = this.#database.removeOrphans();
    this.state.outstanding.clear();
    const log = this.#storage.open();
    this.#pipeline = new WritePipeline(this.state, log, this.applier, this.intake);
    this.intake.usePipeline(this.#pipeline);
    this.intake.isServing = true;
    this.#duties.start();
    this.#events.onRecovered(report, orphans);
    if ((report.replay?.recordCount ?? 0) > 0) this.#storage.snapshots.begin();
  }

  #startMember(member: Member, report: RecoveryReport): void {
    this.#storage.open();
    this.#events.onRecovered(report, 0);
    member.start(report);
  }

  /** Adds a connection. Closes it before the call returns if its identities exceed a limit. */
  onClientOpened(connection: ConnectionId, client: OpenedClient): void {
    this.intake.onOpened(connection, client);
  }

  /** Handles `bytes[start, end)` from a client. They are read before the call returns. */
  onClientBytes(connection: ConnectionId, bytes: Uint8Array, start: number, end: number): void {
    if (!this.#isClosed) this.intake.onReceived(connection, bytes, start, end);
  }

  onClientClosed(connection: ConnectionId): void {
    if (!this.#isClosed) this.intake.onLeaving(connection);
    this.intake.onClosed(connection);
  }

  /** Ends a turn: sends packets to other members, writes the log, sends replies to clients. */
  onTurnEnd(): void {
    this.intake.beginReadRound();
    this.member?.flush();
    this.#storage.flush();
    this.intake.flush();
    this.#scheduleNextTurn();
  }

  #scheduleNextTurn(): void {
    if (this.#isTurnRequested || !this.intake.hasMoreWork) return;
    if (this.intake.isBusy) {
      this.#isTurnRequested = true;
      if (this.#host.requestTurn !== undefined) this.#host.requestTurn(this.#onRequestedTurn);
      else this.#ports.clock.startTimer(0, { onTimer: this.#onRequestedTurn }, 0);
    } else if (!this.#isTurnDue) {
      this.#isTurnDue = true;
      this.#ports.clock.startTimer(1, this, TimerToken.turn);
    }
  }

  readonly #onRequestedTurn = (): void => {
    this.#isTurnRequested = false;
    this.#runTurn();
  };

  #runTurn(): void {
    if (this.#isClosed) return;
    this.intake.runWaiting();
    this.onTurnEnd();
  }

  /** Expires sessions and sign-ins, deletes containers, and resumes slow clients. */
  onTimer(token: number): void {
    if (this.#isClosed) return;
    if (token === TimerToken.turn) {
      this.#isTurnDue = false;
      return this.#isTurnRequested ? undefined : this.#runTurn();
    }
    const nowMs = this.#ports.clock.monotonicMs();
    this.intake.closeOverdue(nowMs);
    this.#changePasswords(nowMs);
    // Only an existing session can have missed a change.
    if (this.state.sessions.count === 0) this.state.recentChanges.release();
    const more = this.#duties.beat(nowMs);
    this.onTurnEnd();
    this.#ports.clock.startTimer(more ? 1 : this.#untilBeatMs(nowMs), this, TimerToken.beat);
  }

  /** Goes on with a change of the session passwords. A pause of the process does not count. */
  #changePasswords(nowMs: number): void {
    const elapsedMs = Math.min(nowMs - this.#beatenMs, this.#beatMs);
    this.#beatenMs = nowMs;
    if (this.intake.isServing) this.#passwordChange.advance(elapsedMs);
    if (this.member === null) this.state.passwords.advance(elapsedMs);
  }

  #untilBeatMs(nowMs: number): number {
    const beatMs = Math.min(this.#beatMs, this.#duties.untilCheckMs(nowMs));
    return this.intake.hasPausedClients ? Math.min(readersBeatMs, beatMs) : beatMs;
  }

  /** Starts a snapshot. Returns false when one is being written. */
  beginSnapshot(): boolean {
    return this.#storage.snapshots.begin();
  }

  /** Reads a little of each needed file. If one is lost, warns, and writes the tree again. */
  checkFiles(): void {
    if (!this.#isClosed) this.#storage.rescue.checkFiles();
  }

  /** Does the same once `close` is done. `done` can be called immediately. */
  saveTree(done: () => void): void {
    this.#storage.rescue.saveTree(done);
  }

  /** Cancels and prevents `saveTree`. Call it before the directories are given up. */
  abandonTree(): void {
    this.#storage.rescue.abandon();
  }

  /**
   * Stops serving, and calls `done` when the log is durable. A leader first lets its followers
   * finish, so the server has to pass on the events of other members until then. May be called
   * again.
   */
  close(done: () => void): void {
    if (this.#isClosed) return done();
    this.#isClosed = true;
    this.intake.sasl.close();
    const closeStorage = (): void => {
      this.#storage.close((error) => {
        if (error === null) this.member?.onLogClosed();
        this.intake.replies.flush();
        done();
      });
    };
    if (this.member === null) closeStorage();
    else this.member.stop(closeStorage);
  }

  #countRecovery({ replay }: RecoveryReport, startMs: number, endMs: number): void {
    const { counters } = this.intake;
    const loadedMs = this.#database.loadedMs ?? endMs;
    counters.databaseTime.add(endMs - startMs);
    counters.snapshotLoadTime.add(loadedMs - startMs);
    if (replay === null || replay.recordCount === 0) return;
    counters.replayTime.add(endMs - loadedMs);
    counters.replayedTransactions.add(replay.recordCount);
  }

  #newStorage(): ReplicaStorage {
    const { counters } = this.intake;
    return new ReplicaStorage(this.#ports, this.config, this.state, this.#database, {
      onGroupDurable: (bytes, start, end, count, lastZxid) => {
        if (this.member === null) this.#commit(bytes, start, end, count);
        else this.member.onDurable(lastZxid);
      },
      isConfigBehind: () => this.member?.isConfigBehind === true,
      epochs: () => this.member?.context.epochs ?? null,
      onLogFailed: (error: DiskError) => this.#events.onLogFailed(error),
      onSlowSync: (elapsedMs) => {
        counters.slowSyncs++;
        this.#events.onSlowSync(elapsedMs);
      },
      onSnapshotWritten: (snapshot) => {
        counters.snapshotTime.add(snapshot.elapsedMs);
        this.#events.onSnapshotWritten(snapshot);
      },
      onDistrusted: (error) => {
        const kind = 'history not trusted';
        this.#events.ensemble?.onEnsembleNotice(kind, null, error.message);
      },
      onNotice: (kind, text) => {
        if (this.member === null) this.#events.onStorageNotice?.(text);
        else this.#events.ensemble?.onEnsembleNotice(kind, null, text);
      },
      onSnapshotFailed: (error) => {
        counters.snapshotFailures++;
        this.#events.onSnapshotFailed(error);
      },
    });
  }

  #newMember(): Member {
    return new Member({
      ports: this.#ports,
      state: this.state,
      intake: this.intake,
      applier: this.applier,
      database: this.#database,
      storage: this.#storage,
      duties: this.#duties,
      events: this.#events,
      endTurn: () => this.onTurnEnd(),
    });
  }

  /** A standalone replica commits what is durable. */
  #commit(bytes: Uint8Array, start: number, end: number, count: number): void {
    assert(this.#pipeline !== null, 'a durable transaction was prepared');
    this.intake.beginCommit();
    this.#pipeline.commit(bytes, start, end, count);
    this.intake.flush();
    this.#scheduleNextTurn();
    this.#storage.onCommitted(count, end - start);
  }
}

/** The timers of a replica. */
const TimerToken = { beat: 0, turn: 1 } as const;
/** Limit for the interval in which sessions and slow clients are checked, ms. */
const beatMsMax = 200;
/** Interval in which clients that have to read first are checked, ms. */
const readersBeatMs = 10;
