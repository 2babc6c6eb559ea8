import { storedItemBytesMax } from '@meerkat/engine';
import { isLoopback } from '../base/loopback.ts';
import { fullVersion } from '../four-letter-words/version.ts';
import { hasFormerRecord, permitIn } from '../members/ensemble-znodes.ts';
import type { SecurityEnvironment } from '../security/security-environment.ts';
import { TlsEndpoint } from '../security/tls/tls-endpoint.ts';
import type { AdminContext, ServerParts } from './access/admin-context.ts';
import { VisitorAccess } from './access/visitor-access.ts';
import { AdminThread } from './admin-thread.ts';
import { createAnswers, type RouteAnswers } from './answers.ts';
import type { AdminSettings, HttpPort } from './base/admin-settings.ts';
import { adminLimits } from './base/limits.ts';
import { type HealthState, SharedHealth } from './base/shared-health.ts';
import { HttpPortError, httpPorts, urlOf } from './http-ports.ts';
import { LocalSuperuser } from './identity/local-superuser.ts';
import { Monitor } from './sampling/monitor.ts';

/** The main thread's part of the admin server: keeps a thread running, and publishes the health. */
export class AdminServer {
  readonly health: SharedHealth = new SharedHealth();
  readonly monitor: Monitor;
  /** Resolves with the URL of the console when its port is open; with null if it has none. */
  url: Promise<string | null> = Promise.resolve(null);
  /** Those of the ports with HTTPS, after the start. */
  readonly tlsEndpoints: TlsEndpoint[] = [];
  readonly #context: AdminContext;
  readonly #answers: RouteAnswers;
  readonly #stateListeners: (() => void)[] = [];
  readonly #exitListeners: (() => void)[] = [];
  readonly #closeListeners: (() => void)[] = [];
  #ports: readonly HttpPort[];
  #blocked: readonly string[] = [];
  #thread: AdminThread | null = null;
  #heartbeat: NodeJS.Timeout | undefined;
  #restart: NodeJS.Timeout | undefined;
  #closed: Promise<void> | null = null;

  /** Returns null if the configuration has no port for HTTP. */
  static create(parts: ServerParts): AdminServer | null {
    const ports = httpPorts(parts.config);
    return ports.length === 0 ? null : new AdminServer(parts, ports);
  }

  private constructor(parts: ServerParts, ports: readonly HttpPort[]) {
    this.#ports = ports;
    this.monitor = new Monitor(parts);
    const needsTls = (address: string): boolean => parts.listener.requiresTls(isLoopback(address));
    const access = new VisitorAccess(parts.config, parts.replica, needsTls);
    this.#stateListeners.push(() => access.onStateChange());
    this.#context = {
      ...parts,
      monitor: this.monitor,
      access,
      commits: access.commits,
      notify: (name, payload) => {
        this.#thread?.notify(name, payload);
        return this.#thread !== null;
      },
      onStateChange: (listener) => this.#stateListeners.push(listener),
      onThreadExit: (listener) => this.#exitListeners.push(listener),
      onClose: (listener) => this.#closeListeners.push(listener),
    };
    this.#answers = createAnswers(this.#context);
  }

  /**
   * Starts the thread. Waits for its ports only if the server must not start without them.
   *
   * @throws HttpPortError, ConfigurationError
   */
  async start(security: SecurityEnvironment): Promise<void> {
    for (const { tls } of this.#ports) {
      if (tls === null) continue;
      const { prefix } = tls.settings;
      const endpoint = await TlsEndpoint.load(tls.settings, security);
      this.tlsEndpoints.push(endpoint);
      endpoint.onReload = (files) => this.#context.notify('tlsReloaded', { prefix, files });
    }
    this.#heartbeat = setInterval(() => {
      this.#beat();
      this.#thread?.onHeartbeat();
      this.#checkRecord();
    }, adminLimits.heartbeatMs);
    this.url = this.#openPorts();
    if (this.#ports.some(({ isRequired }) => isRequired)) await this.url;
  }

  /** Publishes the state of the server without waiting for the next heartbeat. */
  onStateChange(): void {
    for (const listener of this.#stateListeners) listener();
    // A replica reports a role just before it starts or stops serving.
    queueMicrotask(() => this.#beat());
  }

  /** Sends the host names of the current members to the thread. */
  publishMembers(): void {
    const members = this.#context.replica.member?.view.current.config.members.values() ?? [];
    const addresses = [...members].flatMap((member) => [
      ...member.addresses,
      member.client,
      member.secureClient,
    ]);
    this.#context.notify(
      'memberHosts',
      addresses.flatMap((address) => address?.host ?? []),
    );
  }

  /** Sends the list of `BlockedCertificates` to the thread, and to those that replace it. */
  publishBlocked(clients: readonly string[]): void {
    this.#blocked = clients;
    this.#context.notify('blockedCertificates', clients);
  }

  /** Ends the thread. Idempotent. */
  close(): Promise<void> {
    clearInterval(this.#heartbeat);
    clearTimeout(this.#restart);
    for (const listener of this.#closeListeners.splice(0)) listener();
    this.#closed ??= this.#thread?.close() ?? Promise.resolve();
    return this.#closed;
  }

  #beat(): void {
    this.health.beat(this.#state());
    this.health.syncOverdueMs = this.#context.words.syncOverdueMs?.() ?? 0;
    this.health.waitText = this.#context.view.waitText ?? '';
  }

  #checkRecord(): void {
    const { view, commits, replica, config, startTimeMs, notify } = this.#context;
    if (!commits.isLive || !view.serving) return;
    // An upgrade, a restore or a command of an earlier release can bring such a record.
    if (hasFormerRecord(replica.state.tree)) notify('formerRecord', null);
    const permit = permitIn(replica.state.tree);
    // A permit without a start time may be for this run, and runs out instead.
    if (permit?.member !== config.replica.serverId || permit.startTimeMs === null) return;
    if (Date.now() - permit.grantedMs >= adminLimits.permitMs) return;
    if (permit.startTimeMs !== Math.round(startTimeMs)) notify('usedPermit', permit.version);
  }

  #state(): HealthState {
    const { view, replica } = this.#context;
    if (!view.isUp) return this.health.state === 'recovering' ? 'recovering' : 'stopping';
    if (view.serving) return view.state;
    return replica.member?.leaderId === null ? 'looking' : 'synchronising';
  }

  async #openPorts(): Promise<string | null> {
    const { log } = this.#context;
    const results = await this.#startThread(0).listening;
    if (this.#closed !== null) return null;
    // Later threads open the same ports, also where the system has chosen the number.
    this.#ports = results.flatMap((result, index) => {
      const port = this.#ports[index] as HttpPort;
      if ('port' in result) return { ...port, port: result.port };
      const error = new HttpPortError(port, result.errorCode);
      if (port.isRequired) throw error;
      log.warn(`${error.message}. The server runs without it`);
      return [];
    });
    if (this.#ports.length === 0) await this.close();
    this.monitor.adminPort = this.#ports.find(({ kind }) => kind === 'admin') ?? null;
    let consoleUrl: string | null = null;
    for (const port of this.#ports) {
      if (port.kind === 'admin') consoleUrl = urlOf(port);
      else log.info(`serving metrics at ${urlOf(port)}`);
    }
    return consoleUrl;
  }

  /** @param lastDelayMs the pause before this thread */
  #startThread(lastDelayMs: number): AdminThread {
    const { config, log, clock } = this.#context;
    const startMs = clock.monotonicMs();
    const local = config.admin.localSuperuser ? new LocalSuperuser(config, log) : null;
    const thread = new AdminThread(this.#settings(local), this.#answers, this.#context);
    this.#thread = thread;
    this.publishMembers();
    this.publishBlocked(this.#blocked);
    void thread.listening.then(([result]) => {
      const [port] = this.#ports;
      if (port?.kind === 'admin' && result && 'port' in result)
        local?.publish(urlOf({ ...port, port: result.port }), port.host);
    });
    void thread.ended.then((reason) => {
      this.#thread = null;
      local?.withdraw();
      for (const listener of this.#exitListeners) listener();
      if (this.#closed !== null) return;
      const { restartDelayMs, restartDelayMsMax } = adminLimits;
      const keepsFailing = lastDelayMs > 0 && clock.monotonicMs() - startMs < restartDelayMsMax;
      const delayMs = keepsFailing ? Math.min(2 * lastDelayMs, restartDelayMsMax) : restartDelayMs;
      this.#scheduleRestart(reason, delayMs);
    });
    return thread;
  }

  #scheduleRestart(reason: string, delayMs: number): void {
    const { log } = this.#context;
    log.error('the admin server has failed and starts again; clients are not affected', {
      reason,
      delayMs,
    });
    this.#restart = setTimeout(() => {
      // The system can refuse a new thread, for example at the limit of a container.
      this.#replaceThread(delayMs).catch((error: unknown) => {
        this.#scheduleRestart(String(error), adminLimits.restartDelayMsMax);
      });
    }, delayMs);
  }

  async #replaceThread(delayMs: number): Promise<void> {
    const thread = this.#startThread(delayMs);
    for (const [index, result] of (await thread.listening).entries()) {
      if ('port' in result || this.#thread !== thread) continue;
      const port = this.#ports[index] as HttpPort;
      this.#context.log.warn(new HttpPortError(port, result.errorCode).message);
      await thread.close();
    }
  }

  #settings(local: LocalSuperuser | null): AdminSettings {
    const { admin, replica, memoryLimitBytes } = this.#context.config;
    return {
      ...admin.options,
      ports: this.#ports,
      localKey: local?.key ?? null,
      portDescriptors: this.#context.portDescriptors,
      version: fullVersion(),
      serverId: replica.serverId,
      dataDir: replica.dataDir,
      dataLogDir: replica.dataLogDir,
      frameBytesMax: replica.limits.frameBytesMax,
      recordBytesMax: storedItemBytesMax(replica.limits),
      memoryLimitBytes,
      health: this.health.memory,
      sample: this.monitor.shared.memory,
    };
  }
}
