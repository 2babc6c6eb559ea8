import { type ConnectResponse, formatLong, OpCode, SpecialXid } from '@meerkat/protocol';
import { demand, ScriptedClient, type SimulatedPeerNetwork } from '@meerkat/world';
import { shareToMove } from '../checkers/expiry-checker.ts';
import type { EnsembleWorld } from '../ensemble/ensemble-world.ts';
import { ClusterConnection } from '../members/cluster-connection.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { getChildren } from '../model/operations.ts';
import type { ClientTiming } from './client-libraries.ts';

/**
 * A client that only pings, like the holder of a lock, and opens another session when it has lost
 * one. It checks by what it sees itself that it is disconnected in time before an expiry
 * (`guarantees.md`). Its simulation decides whether it may lose a connection or a session at all.
 */
export class LockHolder {
  readonly timing: ClientTiming;
  readonly firstMember: EnsembleMember;
  /** Whether it also reads in a loop, while it is connected to its first member. */
  isReading = false;
  /** Called with a description when it loses a connection that had its session. */
  onDisconnected: (text: string) => void = () => {};
  /** Called with a description when its session has expired, or it has given that up. */
  onSessionLost: (text: string) => void = () => {};
  readonly #world: EnsembleWorld;
  readonly #network: SimulatedPeerNetwork;
  readonly #nextMember: (last: EnsembleMember) => EnsembleMember;
  #member: EnsembleMember;
  #client: ScriptedClient<ClusterConnection> | null = null;
  #session: { readonly name: string; readonly response: ConnectResponse } | null = null;
  #isConnected = false;
  #isReadPending = false;
  /** The attempts to connect that have failed in a row, and the time of the next one. */
  #attempts = { failures: 0, nextMs: 0 };
  #sentMs = 0;
  #heardMs = 0;
  /** When a member has last accepted its connection. */
  #acceptedMs = 0;
  #disconnected = { ms: 0, isByRunningMember: false };

  /** @param nextMember returns the member to try after a lost connection or a failed attempt */
  constructor(
    world: EnsembleWorld,
    network: SimulatedPeerNetwork,
    member: EnsembleMember,
    timing: ClientTiming,
    nextMember: (last: EnsembleMember) => EnsembleMember,
  ) {
    this.#world = world;
    this.#network = network;
    this.firstMember = member;
    this.#member = member;
    this.timing = timing;
    this.#nextMember = nextMember;
  }

  get isConnected(): boolean {
    return this.#isConnected;
  }

  get sessionName(): string | null {
    return this.#session?.name ?? null;
  }

  step(): void {
    const nowMs = this.#world.nowMs();
    if (this.#client !== null) this.#useConnection(this.#client, nowMs);
    if (this.#session !== null) this.#checkSession(this.#session, nowMs);
    if (this.#client === null && nowMs >= this.#attempts.nextMs) this.#connect(nowMs);
  }

  close(): void {
    this.#client?.disconnect();
    this.#client = null;
    this.#isConnected = false;
    this.#isReadPending = false;
  }

  #connect(nowMs: number): void {
    const { timeoutMs, connectMs } = this.timing;
    const connect = (): ClusterConnection => {
      const connection = new ClusterConnection(this.#network, this.#member.host, connectMs);
      connection.onOpened = () => {
        this.#acceptedMs = this.#world.nowMs();
      };
      return connection;
    };
    this.#client = new ScriptedClient({ connect, settle: () => {}, advance: () => {} });
    this.#client.sendHandshake({ timeOut: timeoutMs, session: this.#session?.response ?? null });
    this.#sentMs = nowMs;
  }

  #useConnection(client: ScriptedClient<ClusterConnection>, nowMs: number): void {
    const { timeoutMs, connectMs, pingMs } = this.timing;
    const response = client.session;
    const received = client.take();
    if (received.some((each) => each.kind === 'reply' && each.reply.xid > 0))
      this.#isReadPending = false;
    if (received.length > 0 && response !== null && response.timeOut > 0) {
      this.#session ??= { name: formatLong(response.sessionIdHi, response.sessionIdLo), response };
      this.#heardMs = nowMs;
      if (!this.#isConnected) this.#log('is connected');
      this.#isConnected = true;
    }
    const readDeadlineMs = this.#heardMs + (2 * timeoutMs) / 3;
    const deadlineMs = this.#isConnected ? readDeadlineMs : this.#sentMs + connectMs;
    if (client.isClosed || nowMs > deadlineMs) this.#leaveMember(client.isClosed, nowMs);
    else if (this.#isReadDue) {
      this.#sentMs = nowMs;
      this.#isReadPending = true;
      client.send(...getChildren('/zookeeper'));
    } else if (this.#isConnected && nowMs - this.#sentMs >= pingMs) {
      this.#sentMs = nowMs;
      client.send(OpCode.ping, undefined, SpecialXid.ping);
    }
  }

  get #isReadDue(): boolean {
    const isAtHome = this.#isConnected && this.#member === this.firstMember;
    return this.isReading && isAtHome && !this.#isReadPending;
  }

  #leaveMember(isClosed: boolean, nowMs: number): void {
    const failures = this.#isConnected ? 0 : this.#attempts.failures + 1;
    if (this.#isConnected) {
      this.#disconnected = { ms: nowMs, isByRunningMember: isClosed && this.#hasMemberRun };
      this.onDisconnected(this.#log(isClosed ? 'is disconnected' : 'gets no answer'));
    } else if (!isClosed) this.#log('gets no answer to its handshake');
    this.close();
    this.#attempts = { failures, nextMs: nowMs + this.timing.pauseMs(failures) };
    this.#member = this.#nextMember(this.#member);
  }

  #checkSession(session: { readonly name: string }, nowMs: number): void {
    const { unansweredMsMax, disconnectedMsMax } = this.timing;
    if (this.#world.history.hasEnded(session.name)) return this.#onExpired(nowMs);
    this.#world.deadlines.onHeard(session, nowMs);
    if (this.#isConnected) return;
    const isUnanswered = nowMs - Math.max(this.#heardMs, this.#acceptedMs) >= unansweredMsMax;
    if (isUnanswered || nowMs - this.#disconnected.ms >= disconnectedMsMax)
      this.#loseSession(this.#log('is given up'));
  }

  #onExpired(nowMs: number): void {
    const text = this.#log('has expired');
    // A lease ends a third of the timeout before the session, however late the member's timers are.
    const unansweredMs = nowMs - this.#heardMs;
    demand(
      unansweredMs >= shareToMove * this.timing.timeoutMs,
      'no answer comes after the end of a lease',
      () => {
        return `${text} ${unansweredMs} ms after an answer`;
      },
    );
    const { ms, isByRunningMember } = this.#disconnected;
    const toldMs = this.#isConnected ? nowMs : ms;
    // The promise is that of a running member: one that is paused or down cannot tell its client.
    if (this.#isConnected ? this.#hasMemberRun : isByRunningMember) {
      demand(toldMs < nowMs, 'a client is disconnected before its session expires', () => text);
      const hadTime = nowMs - toldMs >= shareToMove * this.timing.timeoutMs;
      demand(hadTime, 'a client has the time to move', () => `${text} after ${nowMs - toldMs} ms`);
    }
    this.#loseSession(text);
  }

  #loseSession(text: string): void {
    this.close();
    this.#session = null;
    this.onSessionLost(text);
  }

  /** Whether its member has run since its last answer. */
  get #hasMemberRun(): boolean {
    return this.#member.isUp && !this.#member.wasPausedSince(this.#heardMs);
  }

  /** Adds a line to the trace, and returns it. */
  #log(event: string): string {
    const { timeoutMs, library } = this.timing;
    const name = this.#session?.name ?? 'a new session';
    const text = `${name} (${timeoutMs} ms, ${library}, at ${this.#member.id}) ${event}`;
    this.#world.logEvent(text);
    return text;
  }
}
