import { type ClientPorts, formatLong, isFinal, ZooKeeper } from '@meerkat/client';
import type { PeerFabric } from '@meerkat/world';
import type { ClientLinks } from './client-links.ts';
import type { ClientPort } from './client-port.ts';
import { createParts, type EnsembleParts } from './ensemble-parts.ts';
import { type EnsembleTime, nextTurn } from './ensemble-time.ts';
import { testLimits } from './limits.ts';
import { type Member, peerHostOf } from './member.ts';
import { type TestClientOptions, type TestEnsembleOptions, validateOptions } from './options.ts';
import { Partition, type PartitionGroup } from './partition.ts';
import type { TemporaryDirectory } from './storage.ts';
import type { TestMember } from './test-member.ts';

/** A session of the ensemble. */
export interface TestSession {
  /** The session id, as in `ZooKeeper.sessionId`. */
  readonly id: bigint;
  readonly timeoutMs: number;
  /** The member that the client is connected to; null when it is disconnected. */
  readonly member: TestMember | null;
}

/**
 * A ZooKeeper ensemble for tests: members with the code of the production server, inside the test
 * process.
 *
 * ```ts
 * await using ensemble = await TestEnsemble.start();
 * await using zk = await ensemble.client();
 * await zk.create('/lock', '', { mode: 'ephemeral' });
 * await ensemble.expireSession(zk);
 * ```
 *
 * Any ZooKeeper client can use `connectString`. Clients of `client()` use the ensemble's time, so
 * that `advanceTime` also applies to their timeouts.
 */
export class TestEnsemble implements AsyncDisposable {
  /** All members. The order does not change. */
  readonly members: readonly TestMember[];
  /** The addresses of all members, `127.0.0.1:port,…`. */
  readonly connectString: string;
  /**
   * Ports for `connect` and `open` of the client library: connections in memory and the ensemble's
   * time.
   */
  readonly ports: ClientPorts;
  readonly #members: readonly Member[];
  readonly #time: EnsembleTime;
  readonly #links: ClientLinks;
  readonly #fabric: PeerFabric;
  readonly #isRealTime: boolean;
  readonly #tcpPorts: readonly ClientPort[];
  readonly #directory: TemporaryDirectory | null;
  readonly #clients = new Set<ZooKeeper>();
  #closing: Promise<void> | null = null;

  private constructor(parts: EnsembleParts) {
    this.members = parts.members;
    this.#members = parts.members;
    this.#time = parts.time;
    this.#links = parts.links;
    this.#fabric = parts.fabric;
    this.#isRealTime = parts.isRealTime;
    this.#tcpPorts = parts.tcpPorts;
    this.#directory = parts.directory;
    this.connectString = parts.members.map(({ address }) => address).join(',');
    this.ports = parts.links.portsFor(() => null);
  }

  /**
   * Starts an ensemble and waits until it serves clients.
   *
   * @throws Error when an option is invalid; StorageError | DiskError when a member cannot start
   */
  static async start(options: TestEnsembleOptions = {}): Promise<TestEnsemble> {
    validateOptions(options);
    const ensemble = new TestEnsemble(await createParts(options));
    try {
      await Promise.all(ensemble.#members.map((member) => member.start()));
      // Skips the time that an election takes.
      await ensemble.#skipTimeUntil(() => ensemble.#members.every(({ role }) => role !== null));
      await ensemble.ready();
      return ensemble;
    } catch (error) {
      await ensemble.close();
      throw error;
    }
  }

  /** The ensemble's monotonic time, ms, from an arbitrary origin. */
  get nowMs(): number {
    return this.#time.nowMs();
  }

  /**
   * Waits until there is a leader, and returns it; the only member counts as one. With the manual
   * clock, time passes while it waits.
   *
   * @throws Error when there is no leader within 20 s, because too few members are running or can
   * reach each other
   */
  async leader(): Promise<TestMember> {
    this.#checkOpen('find the leader');
    const find = (): Member | undefined =>
      this.#members.find(({ ownsSessions: isDeciding }) => isDeciding);
    await this.#waitUntil(() => find() !== undefined, 'find the leader');
    const leader = find() as Member;
    if (this.#isRealTime) await this.#letClientsReconnect();
    return leader;
  }

  /**
   * Waits until all running members serve clients, for instance after `restart` or a failover. With
   * the manual clock, time passes while it waits.
   *
   * @throws Error when a member does not serve within 20 s, because too few members are running or
   * can reach each other
   */
  async ready(): Promise<void> {
    this.#checkOpen('wait for the members');
    const looking = (): Member[] => {
      return this.#members.filter(({ state, role }) => state === 'running' && role === null);
    };
    await this.#waitUntil(() => looking().length === 0, 'wait for the members');
  }

  /** All sessions, oldest first. Empty while no member is running. */
  sessions(): TestSession[] {
    const running = this.#members.filter(({ role }) => role !== null);
    const replica =
      (running.find(({ ownsSessions: isDeciding }) => isDeciding) ?? running[0])?.replica ?? null;
    if (replica === null) return [];
    const sessions = [...replica.state.sessions.all()].map((session) => {
      const isHere = (member: Member): boolean => {
        const own = member.replica?.state.sessions.get(session.idHi, session.idLo);
        return own !== undefined && member.replica?.intake.connections.bySession(own) !== undefined;
      };
      const member = this.#members.find(isHere) ?? null;
      return { id: idOf(session.idHi, session.idLo), timeoutMs: session.timeoutMs, member };
    });
    return sessions.sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  /**
   * Creates a connected client. It uses connections in memory and the ensemble's time, and
   * reconnects without a delay unless `retryDelayMs` or `reconnectJitterMs` are set. It is closed
   * with the ensemble.
   *
   * @throws the errors of `connect`
   */
  async client(options: TestClientOptions = {}): Promise<ZooKeeper> {
    const { chroot = '', connectTimeoutMs, signal, ...clientOptions } = options;
    this.#checkOpen('make a client');
    signal?.throwIfAborted();
    const settings = { retryDelayMs, reconnectJitterMs: 0, ...clientOptions };
    let owner: ZooKeeper | null = null;
    const ports = this.#links.portsFor(() => owner);
    const zk = new ZooKeeper(this.connectString + chroot, settings, ports);
    owner = zk;
    this.#clients.add(zk);
    zk.onState((state) => {
      if (isFinal(state)) this.#clients.delete(zk);
    });
    try {
      const timeoutMs = connectTimeoutMs ?? zk.sessionTimeoutMs;
      await zk.connected(signal === undefined ? { timeoutMs } : { timeoutMs, signal });
      return zk;
    } catch (error) {
      await zk.close({ keepSession: true });
      throw error;
    }
  }

  /**
   * Expires a session: its ephemeral znodes are deleted and its client is informed. Resolves when
   * the session has expired and a client of `client()` that can reach a member has been informed.
   *
   * @param session a client or a session id
   * @throws Error when the session does not exist or there is no leader
   */
  async expireSession(session: ZooKeeper | bigint): Promise<void> {
    this.#checkOpen('expire a session');
    const id = typeof session === 'bigint' ? session : session.sessionId;
    const { hi, lo } = halvesOf(id);
    const member = this.#members.find(({ ownsSessions: isDeciding }) => isDeciding);
    const name = `session ${formatLong(hi, lo)}`;
    if (member === undefined) {
      throw new Error(`Cannot expire ${name}: there is no leader. Resume or restart a member`);
    }
    await this.#time.run(() => {
      const { replica } = member;
      const found = replica?.state.sessions.get(hi, lo);
      if (replica === null || found === undefined) {
        throw new Error(`Cannot expire ${name}: it does not exist`);
      }
      replica.intake.closeSession(found);
      replica.onTurnEnd();
    });
    const isKnown = (): boolean => member.replica?.state.sessions.get(hi, lo) !== undefined;
    await until(() => !isKnown(), `expire ${name}`);
    if (typeof session === 'bigint' || !this.#clients.has(session)) return;
    const reaches = this.#members.some(
      (each) => each.replica !== null && this.#links.canReach(session, each),
    );
    if (reaches) await until(() => isFinal(session.state), `inform the client of ${name}`);
  }

  /**
   * Partitions the network into groups of members and clients. Connections between groups stay
   * open, but their bytes wait until the partition is healed; new connections are not answered.
   * Members and clients without a group can reach all others. A new partition replaces the current
   * one.
   *
   * `partition([[0], [1, 2]])` separates member 0 from the others, `partition([[0, 1, 2], [zk]])`
   * one client of `client()` from all members, `partition([[0, 1, 2], ['clients']])` all clients.
   *
   * A leader in a minority steps down after five ticks. `advanceTime(20_000)` also leaves time for
   * the next election.
   *
   * @throws Error when a group is invalid
   */
  partition(groups: readonly PartitionGroup[]): void {
    this.#applyPartition(new Partition(groups, (index) => index in this.#members));
  }

  /** Ends the partition and delivers the waiting bytes. */
  heal(): void {
    this.partition([]);
  }

  /** Pauses a member, like SIGSTOP: connections to it are accepted but not served. */
  pause(member?: number | TestMember): void {
    this.#findMember(member, 'pause').pause();
  }

  /** Resumes a paused member, like SIGCONT. */
  resume(member?: number | TestMember): void {
    this.#findMember(member, 'resume').resume();
  }

  /** Kills a member, like SIGKILL. Its data is kept for `restart`. */
  async kill(member?: number | TestMember): Promise<void> {
    await this.#findMember(member, 'kill').kill();
  }

  /**
   * Stops a member if it is running, and starts it, also after `kill` or a failure. To wait until
   * it serves clients again, use `ready`.
   *
   * A client notices a restart asynchronously: wait for its state `disconnected`, then for
   * `zk.connected()`.
   */
  async restart(member?: number | TestMember): Promise<void> {
    const found = this.#findMember(member, 'restart');
    await Promise.all([found.restart(), this.#letStop(found)]);
  }

  /** Closes all client connections to a member. Clients reconnect and keep their sessions. */
  disconnectClients(member?: number | TestMember): void {
    this.#links.disconnectMember(this.#findMember(member, 'disconnect the clients of'));
  }

  /**
   * Moves time forward: sessions without pings expire, containers and TTL znodes are deleted,
   * clients of `client()` ping, time out and reconnect. Sessions of other clients are kept alive
   * while these are connected and not partitioned.
   *
   * Each event is simulated, about five per second and member, so skipping days takes seconds.
   *
   * @throws Error when `ms` is negative or not a number
   */
  async advanceTime(ms: number): Promise<void> {
    this.#checkOpen('advance time');
    if (!(typeof ms === 'number' && ms >= 0 && ms <= testLimits.advanceMsMax)) {
      throw new Error(
        `Cannot advance time: ms is ${String(ms)}, expected a number from 0 to ${testLimits.advanceMsMax}`,
      );
    }
    await this.#time.advance(ms, () => this.#links.pingForExternalClients());
  }

  /**
   * Closes the clients of `client()`, the members and the ports, and deletes the temporary
   * directory. Idempotent.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    // Does not close the sessions: the members may be unable to reply.
    await Promise.all([...this.#clients].map((zk) => zk.close({ keepSession: true })));
    await Promise.all(this.#tcpPorts.map((port) => port.close()));
    this.#applyPartition(new Partition([], () => true));
    await Promise.all(this.#members.map((member) => member.kill()));
    // Clients on `ports` learn that the members are gone, so that they can be closed afterwards.
    await this.#time.run(() => {});
    await nextTurn();
    this.#time.stop();
    await this.#directory?.remove();
  }

  #applyPartition(partition: Partition): void {
    this.#links.setPartition(partition);
    for (const { index: from } of this.#members) {
      for (const { index: to } of this.#members) {
        const isBlocked = !partition.memberCanReach(from, to);
        this.#fabric.setBlocked(peerHostOf(from), peerHostOf(to), isBlocked);
      }
    }
    this.#time.wake();
  }

  /** Waits for a condition that the members bring about. */
  async #waitUntil(condition: () => boolean, action: string): Promise<void> {
    // First lets members that were resumed or have lost their leader notice it.
    await this.#time.advance(this.#isRealTime ? 0 : skipMs, () =>
      this.#links.pingForExternalClients(),
    );
    if (this.#isRealTime) return until(condition, action);
    await this.#skipTimeUntil(condition);
    if (!condition()) throw timeoutError(action);
  }

  /**
   * Gives the own clients a moment after an election. A round of attempts that has begun during it
   * could still fail, and with it their next call.
   */
  async #letClientsReconnect(): Promise<void> {
    if (this.#members.length === 1) return;
    if (![...this.#clients].some(({ state }) => state.status === 'disconnected')) return;
    await this.#time.advance(2 * retryDelayMs, () => this.#links.pingForExternalClients());
  }

  /** Moves a manual clock while a member that stops waits for the others. */
  async #letStop(member: Member): Promise<void> {
    if (this.#isRealTime || this.#members.length === 1) return;
    await this.#time.advance(0, () => this.#links.pingForExternalClients());
    await this.#skipTimeUntil(() => !member.isStopping);
  }

  /** Skips time in small steps until the condition holds. */
  async #skipTimeUntil(condition: () => boolean): Promise<void> {
    for (let ms = 0; !condition() && ms < testLimits.waitMsMax; ms += skipMs) {
      await this.#time.advance(skipMs, () => this.#links.pingForExternalClients());
    }
  }

  #checkOpen(doing: string): void {
    if (this.#closing !== null) throw new Error(`Cannot ${doing}: the ensemble is closed`);
  }

  #findMember(which: number | TestMember | undefined, verb: string): Member {
    this.#checkOpen(`${verb} a member`);
    const index = typeof which === 'object' ? which.index : which;
    const count = this.#members.length;
    const member = this.#members[index ?? (count === 1 ? 0 : -1)];
    if (member !== undefined) return member;
    throw new Error(
      `Cannot ${verb} a member: the index is ${String(index)}, expected 0 to ${count - 1}`,
    );
  }
}

/** Waits for a condition, checked after each turn of the event loop. */
async function until(condition: () => boolean, action: string): Promise<void> {
  const deadline = AbortSignal.timeout(testLimits.waitMsMax);
  while (!condition()) {
    if (deadline.aborted) throw timeoutError(action);
    await nextTurn();
  }
}

function timeoutError(action: string): Error {
  return new Error(`Cannot ${action}: timed out after ${testLimits.waitMsMax} ms`);
}

function idOf(hi: number, lo: number): bigint {
  return BigInt.asIntN(64, (BigInt(hi) << 32n) | BigInt(lo >>> 0));
}

function halvesOf(id: bigint): { hi: number; lo: number } {
  return { hi: Number(BigInt.asIntN(32, id >> 32n)), lo: Number(BigInt.asIntN(32, id)) };
}

/** Step in which time is skipped while waiting, ms. */
const skipMs = 10;

/** The pause of a client after all members have failed, ms. */
const retryDelayMs = 10;
