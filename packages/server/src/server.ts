import { resolve as resolvePath } from 'node:path';
import {
  AuthorTracker,
  type DiskError,
  publicId,
  Replica,
  type ReplicaEvents,
} from '@meerkat/engine';
import type { Id } from '@meerkat/protocol';
import { AdminServer } from './admin/admin-server.ts';
import { httpPorts } from './admin/http-ports.ts';
import { LastEvents } from './admin/sampling/last-events.ts';
import type { AuditLog } from './audit/audit-log.ts';
import { hasUsersOfInit } from './base/init-certificates.ts';
import { Turn } from './base/turn.ts';
import { CertificateBlocks } from './certificate-blocks.ts';
import type { ServerConfig } from './configuration/settings/server-config.ts';
import { ConnectionThrottle } from './connection-throttle.ts';
import {
  type DataDirectoryLock,
  DirectoryLockedError,
} from './directory-lock/data-directory-lock.ts';
import { ExitCode } from './exit-codes.ts';
import { FileWatch } from './file-watch.ts';
import type { BackupCounters } from './four-letter-words/backup-counters.ts';
import { FourLetterWords } from './four-letter-words/four-letter-words.ts';
import { ReplicaView } from './four-letter-words/replica-view.ts';
import { defaultTraceMask, type WordContext } from './four-letter-words/word-context.ts';
import { AuthorLog } from './history/author-log.ts';
import { ClientListener } from './listener/client-listener.ts';
import { descriptorBudget } from './listener/descriptors.ts';
import { NodeNetwork } from './listener/node-network.ts';
import type { Security } from './load-security.ts';
import type { Log } from './logging/log.ts';
import { logProxyHeader } from './logging/security-events.ts';
import { type BackupStart, MemberBackup } from './member-backup.ts';
import { certificateNotes } from './members/certificate-report.ts';
import { contactNotes } from './members/contact-report.ts';
import { Inquirer } from './members/inquirer.ts';
import {
  backupQuestion,
  lossQuestion,
  noAnswer,
  roomQuestion,
  rulesQuestion,
} from './members/inquiry.ts';
import { InquiryDesk } from './members/inquiry-desk.ts';
import { LossAcceptor } from './members/loss-acceptor.ts';
import { keepAddresses } from './members/member-addresses.ts';
import { RecentRefusals } from './members/recent-refusals.ts';
import { stepDown } from './members/step-down.ts';
import { waitNotes } from './members/wait-report.ts';
import { MemberQuotas } from './memory/member-quotas.ts';
import { MemoryWatch, withinMemory } from './memory/memory-watch.ts';
import { withDiskAdvice } from './messages/disk-advice.ts';
import { logEnsemble } from './messages/ensemble-log.ts';
import { logReplica } from './messages/replica-log.ts';
import { isTurnedAway, unlistedText, unreachedVoters, waitOf } from './messages/wait-text.ts';
import { moveClients } from './move-clients.ts';
import { NodeClock } from './ports/node-clock.ts';
import { NodeDisk } from './ports/node-disk.ts';
import { NodePeerNetwork } from './ports/node-peer-network.ts';
import { NodeRandom } from './ports/node-random.ts';
import { PurgeTask } from './purge-task.ts';
import { Reconfiguration } from './reconfiguration.ts';
import type { ReloadCause, RunningServer } from './running-server.ts';
import { ProcessMemory } from './runtime/process-memory.ts';
import type { MemberSecurity } from './security/members/member-security.ts';
import { passwordSigner } from './security/password-signer.ts';
import { loadedCertificates } from './security/tls/tls-endpoint.ts';
import { SyncWatch } from './sync-watch.ts';
import { createPlacement } from './threads/placement/create-placement.ts';
import type { Placement } from './threads/placement/placement.ts';
import { coreShareReader } from './threads/placement/processor-times.ts';
import { ClientTls } from './threads/tls/client-tls.ts';
import { tlsMetrics } from './threads/tls/tls-metrics.ts';
import { logAdminStarted, logElected, logStarted } from './zookeeper-lines.ts';

/** Connects a replica to the ports of this machine. */
export class Server implements RunningServer {
  readonly #config: ServerConfig;
  readonly #log: Log;
  readonly #security: Security;
  readonly #audit: AuditLog | null;
  readonly #authors: AuthorLog | null;
  readonly #locks: readonly DataDirectoryLock[];
  readonly #clock = new NodeClock();
  readonly #startTimeMs = this.#clock.wallMs();
  readonly #disk = new NodeDisk(
    (bytes) => {
      this.#admin?.health.onRead(bytes);
      this.#memoryWatch.onWork();
    },
    (isBlocked) => this.#admin?.health.onDiskCall(isBlocked),
  );
  readonly #events = new LastEvents(this.#clock);
  readonly #refusals = new RecentRefusals(this.#clock);
  readonly #random = new NodeRandom();
  readonly #turn = new Turn(
    () => {
      this.replica.onTurnEnd();
      this.#blocks.refresh();
      this.#memoryWatch.onWork();
    },
    () => this.replica.intake.isServing,
  );
  readonly #throttle: ConnectionThrottle;
  readonly #network: NodeNetwork;
  readonly #peers: NodePeerNetwork;
  readonly #tls: ClientTls | null;
  readonly #listener: ClientListener;
  readonly #placement: Placement;
  readonly #view: ReplicaView;
  readonly #words: FourLetterWords;
  readonly #admin: AdminServer | null;
  readonly #blocks: CertificateBlocks;
  readonly #syncs: SyncWatch;
  readonly #files: FileWatch;
  readonly #process: ProcessMemory;
  readonly #quotas: MemberQuotas;
  readonly #memoryWatch: MemoryWatch;
  readonly #backup: MemberBackup;
  readonly #losses: LossAcceptor | null;
  #purge: PurgeTask | null = null;
  #hasStarted = false;
  #isDirectoryLost = false;
  #resolveFailed: (code: ExitCode) => void = () => {};
  #reload: (cause: ReloadCause) => void = () => {};
  #stopped: Promise<void> | null = null;
  #closed: Promise<void> | null = null;
  readonly replica: Replica;
  readonly failed: Promise<ExitCode> = new Promise((resolve) => {
    this.#resolveFailed = resolve;
  });
  readonly restored: Promise<ReloadCause> = new Promise((resolve) => {
    this.#reload = resolve;
  });

  constructor(
    config: ServerConfig,
    log: Log,
    security: Security,
    audit: AuditLog | null,
    locks: readonly DataDirectoryLock[],
    backups: BackupCounters,
  ) {
    this.#config = config;
    this.#log = log;
    this.#security = security;
    this.#audit = audit;
    this.#locks = locks;
    this.#process = new ProcessMemory(config.memoryLimitBytes);
    const { connectionThrottle, dataLogDir } = config.replica;
    this.#authors = config.recordsAuthors
      ? new AuthorLog(dataLogDir, this.#clock, log, (id) => this.#publicId(id).id)
      : null;
    this.#throttle = new ConnectionThrottle(connectionThrottle, this.#clock, this.#random);
    this.#network = this.#createNetwork();
    const portLog = this.#refusals.observeLog(log);
    this.#tls = this.#createClientTls(portLog);
    const [network, clock] = [this.#network, this.#clock];
    const others = Math.max(0, (config.replica.ensemble?.members.members.size ?? 0) - 1);
    const { clients, perHttpPort } = descriptorBudget(httpPorts(config).length, others);
    const tls = this.#tls;
    const listener = new ClientListener(config.listener, network, clock, portLog, tls, clients);
    this.#listener = listener;
    this.#placement = createPlacement(config.listener.ioThreads, { network, listener, clock, log });
    const endTurn = (): void => this.#turn.scheduleEnd();
    this.#peers = new NodePeerNetwork(config.peers.keepAlive, endTurn, security.members);
    this.replica = this.#createReplica();
    this.#blocks = this.#createBlocks();
    const warningMs = config.replica.txnLog.fsyncWarningThresholdMs;
    this.#syncs = new SyncWatch(clock, log, () => this.replica.diskBusyMs, warningMs);
    this.#files = new FileWatch(clock, this.replica);
    this.#view = new ReplicaView(this.replica, this.#clock, backups);
    const words = this.#createWordContext();
    this.#words = new FourLetterWords(words, log, this.replica.state);
    const desk = new InquiryDesk(this.#peers, words, (order) =>
      stepDown(this.replica.member, log, order),
    );
    const inquirer = new Inquirer(this.#peers, this.replica, security.members?.failedHandshakes);
    this.#backup = this.#createBackup(words, inquirer);
    this.#quotas = new MemberQuotas(this.replica, this.#process, inquirer);
    this.#memoryWatch = this.#createMemoryWatch();
    this.#losses = this.#createLossAcceptor(inquirer);
    this.#answerAt(desk);
    this.#connectPeers(desk);
    this.#admin = AdminServer.create({
      config,
      log,
      words,
      desk,
      inquirer,
      startTimeMs: this.#startTimeMs,
      replica: this.replica,
      view: this.#view,
      events: this.#events,
      listener: this.#listener,
      network: this.#network,
      portDescriptors: perHttpPort,
      wait: () => this.#describeWait(),
      clock: this.#clock,
      endTurn,
      checkMemory: () => this.#memoryWatch.onWork(),
      stopServing: () => this.#stopServing(),
      restart: () => this.#reload('restored'),
    });
  }

  get consoleUrl(): Promise<string | null> {
    return this.#admin?.url ?? Promise.resolve(null);
  }

  get port(): number {
    return this.#listener.portOf('client') ?? this.securePort ?? 0;
  }

  get securePort(): number | null {
    return this.#listener.portOf('secureClient');
  }

  async start(backup: BackupStart = {}): Promise<void> {
    try {
      await this.#admin?.start(this.#security.environment);
      const veto = await this.#backup.start(backup);
      await this.#listener.listen();
      if (this.#isDirectoryLost) throw new DirectoryLockedError(this.#config.replica.dataDir, null);
      this.#hasStarted = true;
      const report = this.replica.start(veto);
      // A removed member may dial before the first turn has ended.
      this.replica.state.rules.refresh(this.#clock.wallMs());
      this.#blocks.refresh();
      const storedZxid = () => this.#backup.storedZxid();
      this.#purge = new PurgeTask(
        { clock: this.#clock, disk: this.#disk, replica: this.replica, storedZxid },
        this.#config.replica.snapshot,
        report.directories,
        this.#log,
      );
    } catch (error) {
      this.#closePorts();
      await this.#admin?.close();
      await this.#tls?.close();
      throw error;
    }
    this.#purge.start();
    this.#syncs.onTimer();
    this.#files.start();
    this.#memoryWatch.onTimer();
    this.#backup.watch();
    this.#losses?.start();
    const { member, config } = this.replica;
    if (member !== null)
      keepAddresses(this.#clock, () => member.view.expectedServer(config.serverId).memberHosts);
    this.#placement.start();
    this.#admin?.monitor.start();
    this.#setUp(true);
    // The ports do not wait for these threads: Java's client gives its session up if no member
    // accepts its connection for a few seconds.
    await this.#tls?.start();
    this.#logStart();
  }

  #logStart(): void {
    const ports = { client: this.#listener.portOf('client'), secure: this.securePort };
    logStarted(this.#log, this.#config, ports);
    // Tests take this line for the end of the start, so it follows the others.
    void this.consoleUrl.then(() => {
      const address = this.#admin?.monitor.adminPort ?? null;
      if (address !== null) logAdminStarted(this.#log, this.#config, address);
    });
  }

  moveClients(onStep: () => void): Promise<void> {
    this.#setUp(false);
    return new Promise((resolve) => {
      moveClients(this.replica, this.#network, this.#clock, (isLast) => {
        this.#turn.scheduleEnd();
        if (isLast) resolve();
        else onStep();
      });
    });
  }

  close(): Promise<void> {
    this.#closed ??= this.#stopServing().then(() => this.#release());
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #stopServing(): Promise<void> {
    this.#stopped ??= new Promise<void>((resolve) => {
      this.#setUp(false);
      this.#listener.close();
      this.#purge?.close();
      this.#backup.close();
      this.#losses?.close();
      const { connections } = this.replica.intake;
      connections.sortByTimeout();
      this.replica.close(() => resolve(this.#network.closeAll(connections.all())));
    })
      .then(() => (this.#isDirectoryLost ? undefined : this.#files.saveTree()))
      .then(() => this.#closePorts());
    return this.#stopped;
  }

  /**
   * Stops the server: another one writes the same files, so no write is safe any more. A server
   * that is starting fails in `start`, before it touches the files.
   */
  onDirectoryLost(): void {
    this.#log.fatal(
      'the server stops: its lock on the data directory timed out, and a server on another machine has taken it. Check the network file system',
    );
    this.#isDirectoryLost = true;
    if (this.#hasStarted) this.#failWith(ExitCode.dataDirectory);
  }

  #setUp(isUp: boolean): void {
    this.#view.isUp = isUp;
    this.#admin?.onStateChange();
  }

  #createBlocks(): CertificateBlocks {
    const onChange = (clients: readonly string[]): void => {
      this.#security.members?.blocked.replace(clients);
      this.#admin?.publishBlocked(clients);
      for (const connection of this.#network.connections.values())
        if (this.#blocks.refuses(connection)) this.#network.destroy(connection.id);
    };
    return new CertificateBlocks({ replica: this.replica, log: this.#log, onChange });
  }

  #createMemoryWatch(): MemoryWatch {
    const [replica, quotas, clock, log] = [this.replica, this.#quotas, this.#clock, this.#log];
    return new MemoryWatch({ replica, process: this.#process, quotas, clock, log });
  }

  #createBackup(words: WordContext, inquirer: Inquirer): MemberBackup {
    const [replica, clock, log] = [this.replica, this.#clock, this.#log];
    const leaderId = () => this.#events.leaderId;
    const restart = () => this.#reload('storeIsNew');
    return new MemberBackup({ words, replica, inquirer, leaderId, restart, clock, log });
  }

  #connectPeers(desk: InquiryDesk): void {
    const peers = this.#peers;
    peers.backoff.isTurnedAway = () => this.#isTurnedAway();
    peers.backoff.credentials = () => loadedCertificates(this.#security.tlsEndpoints).join();
    peers.onInquiry = (stream) => desk.accept(stream);
    peers.onProxyHeader = (protocol, address) => logProxyHeader(this.#log, protocol, address);
  }

  #answerAt({ answers }: InquiryDesk): void {
    answers
      .set(backupQuestion, () => this.#backup.joinedStore())
      .set(lossQuestion, () => this.#losses?.answer() ?? noAnswer)
      .set(roomQuestion, () => this.#quotas.answer())
      .set(rulesQuestion, () => String(this.replica.state.rules.zxid));
  }

  #describeWait(): ReturnType<typeof waitOf> {
    const ticketProblem = this.#security.members?.sasl?.ticketProblem();
    return waitOf(this.replica.member, ticketProblem, this.#peers);
  }

  /** With `reconfigEnabled`, no member dials a member that is being added, so it keeps asking. */
  #isTurnedAway(): boolean {
    const { member, config } = this.replica;
    const wait = member?.leaderWait;
    return !!wait?.hasJoined && (wait.wasListed || !config.reconfigEnabled) && isTurnedAway(wait);
  }

  #createLossAcceptor(inquirer: Inquirer): LossAcceptor | null {
    const { member } = this.replica;
    if (member === null || !this.#config.acceptsLoss) return null;
    return new LossAcceptor(member, inquirer, this.#clock, this.#log);
  }

  #createNetwork(): NodeNetwork {
    return new NodeNetwork({
      clock: this.#clock,
      turn: this.#turn,
      events: {
        onClientOpened: (id, info) => {
          if (info.secure) this.#listener.admission.tls.onSuccess();
          this.replica.onClientOpened(id, info);
        },
        onClientBytes: (id, bytes, start, end) => {
          this.replica.onClientBytes(id, bytes, start, end);
        },
        onClientClosed: (id) => this.replica.onClientClosed(id),
      },
      words: {
        isWord: (code) => this.#words.isWord(code),
        argumentBytes: (code) => this.#words.argumentBytes(code),
        onWord: (connection, code, argument) => this.#words.onWord(connection, code, argument),
      },
      refuses: (connection, isHandshake) => this.#blocks.refuses(connection, isHandshake),
      isCongested: () => this.#tls?.threads.isCongested === true || this.#placement.isCongested,
      isAdmissionBehind: () => this.#listener.admission.isBehind,
      takeRequestUnits: () => this.#listener.admission.tls.takeRequestUnits(),
      handshakeTimeoutMs: this.#config.listener.handshakeTimeoutMs,
      onClosed: (connection) => this.#listener.onClosed(connection),
      onHandshakeTimeout: (connection) => this.#listener.onHandshakeTimeout(connection),
      onUnexpectedTls: (connection) => this.#listener.onUnexpectedTls(connection),
    });
  }

  #createClientTls(log: Log): ClientTls | null {
    const { clientTls } = this.#security;
    if (clientTls === null) return null;
    return new ClientTls(clientTls, {
      config: this.#config.listener,
      clock: this.#clock,
      log,
      busyTurns: () => this.#turn.count,
      isServing: () => this.#view.serving,
    });
  }

  #createReplica(): Replica {
    const { file, replica } = this.#config;
    const trusted = this.#security.clientTls?.context.roles.flatMap((role) => role.trusted) ?? [];
    const isolatesUsers = hasUsersOfInit(trusted, replica.access.x509Superuser);
    const config = {
      ...withinMemory(replica, this.#process.limits),
      access: { ...replica.access, isolatesUsers },
      configPath: resolvePath(file ?? replica.dataDir),
    };
    const newSessionKind = config.ensemble?.localSessionsEnabled === true ? 'local' : 'global';
    return new Replica(
      {
        clock: this.#clock,
        network: this.#network,
        disk: this.#disk,
        random: this.#random,
        peers: this.#peers,
      },
      config,
      this.#events.observe(this.#refusals.observe(this.#createEvents())),
      {
        authenticator: this.#security.clientSasl?.authenticator ?? null,
        ...this.#security.schemes,
        passwordSigner,
        audit: this.#audit?.writes,
        authors: this.#authors && new AuthorTracker(this.#authors),
        admitSession: (isRenewal) => this.#throttle.admit(isRenewal ? 'renew' : newSessionKind),
        requestTurn: (run) =>
          this.#turn.request(() => {
            run();
            this.#memoryWatch.onWork();
          }),
      },
    );
  }

  #createWordContext(): WordContext {
    const readCores = coreShareReader();
    return {
      view: this.#view,
      config: this.#config,
      portOf: (kind) => this.#listener.portOf(kind),
      featureMetrics: () => [
        ...this.#placement.metrics(this.#tls?.threads ?? null),
        ...tlsMetrics(this.#tls, this.#security.tlsEndpoints, this.#listener.admission.tls.size),
        ...(this.#security.clientSasl?.metrics ?? []),
        ...(this.#audit?.metrics() ?? []),
        ...memberMetrics(this.#config, this.#peers, this.#security.members),
        ['meerkat_cores', readCores()],
        ['meerkat_tls_connections', this.#network.secureCount],
        ['meerkat_start_time_seconds', this.#startTimeMs / 1000],
        ...this.#backup.figures(),
        ...this.#memoryWatch.figures(),
        ['meerkat_sync_overdue_seconds', this.#syncs.overdueMs / 1000],
      ],
      syncOverdueMs: () => this.#syncs.overdueMs,
      notes: () => [
        ...this.#view.syncProgress(),
        ...this.#backup.notes(),
        ...this.#refusals.notes(),
        ...waitNotes(this.#describeWait(), unreachedVoters(this.replica.member?.leaderWait)),
        ...(this.replica.member?.role === 'leading' ? contactNotes(this.#events.list) : []),
        ...certificateNotes(
          { ...this.#security, httpTls: this.#admin?.tlsEndpoints ?? [] },
          this.#config.memberSecurity.sslQuorum,
          this.#network.connections.values(),
        ),
      ],
      figures: () => this.#admin?.monitor.figures() ?? [],
      securitySettings: () => loadedCertificates(this.#security.tlsEndpoints),
      connections: () => this.#network.connections,
      listenerCounters: () => this.#listener.counters,
      dropProbability: () => this.#throttle.dropProbability,
      traceMask: defaultTraceMask,
    };
  }

  #publicId(id: Id): Id {
    return publicId(this.replica.state.schemes, id);
  }

  #createEvents(): ReplicaEvents {
    const { serverId } = this.#config.replica;
    const reconfiguration = new Reconfiguration(this.#config, this.#listener, this.#log);
    return logReplica(this.#log, {
      onLogFailed: (error) => this.#onLogFailed(error),
      publicId: (id) => this.#publicId(id),
      ensemble: logEnsemble(this.#log, serverId, {
        peers: this.#peers,
        onRole: (role, detail) => {
          this.#view.member?.onRole(role, detail);
          logElected(this.#log, this.#config, role, detail.electionMs);
          this.#losses?.onRole();
          const unlisted = role === 'looking' ? null : unlistedText(this.replica.member);
          if (unlisted !== null) this.#log.warn(unlisted);
          if (detail.leader !== null) this.#authors?.onLeader(detail.epoch, detail.leader);
          this.#admin?.onStateChange();
        },
        onEnsembleFailed: (exitCode) => this.#failWith(exitCode as ExitCode),
        onMembersChanged: (text) => {
          reconfiguration.movePorts(text);
          this.#admin?.publishMembers();
        },
        selectMembers: (text, version, done) => reconfiguration.select(text, version, done),
      }),
    });
  }

  /** Stops the server. Nothing is lost: the writes that failed were not acknowledged. */
  #onLogFailed(error: DiskError): void {
    this.#log.fatal('the server stops: the transaction log cannot be written', {
      error: withDiskAdvice(error.message),
    });
    this.#failWith(ExitCode.unexpected);
  }

  #failWith(code: ExitCode): void {
    this.#setUp(false);
    this.replica.abandonTree();
    // A leader that is stopping cannot wait for its followers without its ports.
    this.replica.member?.close();
    void this.#release().then(() => this.#resolveFailed(code));
  }

  #closePorts(): void {
    this.#files.close();
    this.#backup.close();
    this.#losses?.close();
    this.#listener.close();
    this.#network.destroyAll();
    this.#peers.destroyAll();
    this.#security.close();
    this.#clock.cancelAll();
    this.#turn.cancel();
  }

  /** Closes the ports at once, then the audit log, and releases the data directories. */
  async #release(): Promise<void> {
    this.#closePorts();
    await this.#admin?.close();
    this.replica.state.audit?.stop();
    await Promise.all([this.#tls?.close(), this.#placement.close()]);
    await this.#audit?.close();
    await this.#authors?.flush();
    for (const lock of this.#locks) lock.release();
  }
}

/** The lines of `mntr` about the connections between members; none for a standalone server. */
function* memberMetrics(
  config: ServerConfig,
  network: NodePeerNetwork,
  security: MemberSecurity | null,
): Generator<[string, number]> {
  if (config.replica.ensemble === null) return;
  yield ['meerkat_plain_peer_links', network.plainLinkCount];
  if (config.acceptsLoss) yield ['meerkat_accepts_loss', 1];
  const sasl = security?.sasl ?? null;
  if (sasl !== null) yield ['meerkat_quorum_sasl_reload_failed', Number(sasl.hasReloadFailed())];
}
