import type { JuteReader, SaslError } from '@meerkat/protocol';
import { ConnectionTimeoutError } from '../base/errors.ts';
import { Dispatcher } from '../base/listeners.ts';
import type { ClientPorts, HostPort, Stream } from '../base/ports.ts';
import { sessionEndedError } from '../base/session-ended.ts';
import type { ConnectionState } from '../base/states.ts';
import { closeSession } from '../operations/admin.ts';
import type { Credential } from '../requests/credentials.ts';
import { HookRunner } from '../requests/hooks.ts';
import { noTarget, type PendingRequest, Request } from '../requests/request.ts';
import type { RequestQueue } from '../requests/request-queue.ts';
import { formatServer } from '../servers/connect-string.ts';
import { WatchManager } from '../watches/watch-manager.ts';
import { Activity } from './activity.ts';
import { type DeadlineOwner, DeadlineTimer } from './deadline-timer.ts';
import { Dialer, type DialerOwner } from './dialer.ts';
import {
  encodeCloseSession,
  type HandshakeReply,
  type HandshakeRequest,
  type SessionTicket,
} from './handshake.ts';
import { type ConnectionOwner, formatDialedServer, ServerConnection } from './server-connection.ts';
import { SessionRequests } from './session-requests.ts';
import type { SessionSettings } from './session-settings.ts';
import { StateFeed } from './state-feed.ts';

/**
 * A session is `waiting` for the next connection attempt, `dialing` from the DNS lookup to the end
 * of SASL, `connected`, or `ended`.
 */
type Phase = 'waiting' | 'dialing' | 'connected' | 'ended';

/**
 * One session with an ensemble, over any number of connections. Reconnects, keeps the session alive
 * with pings, sends credentials and watches again over each new connection, and detects the
 * expiration. `states.ts` describes the states.
 */
export class Session implements ConnectionOwner, DialerOwner, DeadlineOwner {
  readonly feed: StateFeed;
  readonly watches: WatchManager;
  readonly #hooks: HookRunner | null;
  readonly #settings: SessionSettings;
  readonly #ports: ClientPorts;
  readonly #requests: SessionRequests;
  readonly #dialer: Dialer;
  readonly #activity: Activity;
  readonly #timer: DeadlineTimer;
  #phase: Phase = 'waiting';
  /** The connection of the phases `dialing` (null during the DNS lookup) and `connected`. */
  #connection: ServerConnection | null = null;
  #ticket: SessionTicket | null;
  #sessionTimeoutMs: number;
  /**
   * Other servers do not know the session of a read-only server (`ClientCnxn.seenRwServerBefore`).
   */
  #hasSeenReadWrite: boolean;
  /** Whether the current connection is to a read-only server. */
  #isReadOnly = false;
  /** Whether the session is older than the current connection. */
  #isResumed = false;
  /** The client has left a working connection, and its first attempt since has not ended. */
  #isMoving = false;
  #closePromise: Promise<void> | null = null;
  #resolveClose: () => void = () => {};

  constructor(settings: SessionSettings, ports: ClientPorts) {
    const { hooks, onListenerError, limits, sessionTimeoutMs } = settings;
    this.#settings = settings;
    this.#ports = ports;
    this.#hooks = hooks === null ? null : new HookRunner(hooks, ports.clock, onListenerError);
    this.#dialer = new Dialer(settings, ports, this.#hooks, this);
    this.#activity = new Activity(sessionTimeoutMs, this.#dialer.serverCount);
    const dispatcher = new Dispatcher(onListenerError);
    this.watches = new WatchManager(settings.chroot, dispatcher, this.#hooks);
    this.feed = new StateFeed(dispatcher, limits.statesLagMax);
    this.#requests = new SessionRequests({
      settings,
      clock: ports.clock,
      hooks: this.#hooks,
      activity: this.#activity,
      watches: this.watches,
      onLongSilence: () => this.#revalidate(),
    });
    this.#ticket = settings.session;
    this.#hasSeenReadWrite = settings.session !== null;
    this.#sessionTimeoutMs = sessionTimeoutMs;
    this.#timer = new DeadlineTimer(ports.clock, this);
    this.#dialer.start();
    this.#timer.arm();
  }

  get state(): ConnectionState {
    return this.feed.current;
  }

  /** The calls in flight and those that wait. */
  get queue(): RequestQueue {
    return this.#requests.queue;
  }

  /** The session's id and password; null before the first connection. */
  get ticket(): SessionTicket | null {
    return this.#ticket;
  }

  /**
   * The session timeout granted by the server, ms; before the first connection the requested one.
   */
  get sessionTimeoutMs(): number {
    return this.#sessionTimeoutMs;
  }

  /** See `ZooKeeper.sinceContactMs`. */
  get sinceContactMs(): number {
    if (this.#isEnding) return Infinity;
    return this.#ports.clock.nowMs() - this.#requests.contact.confirmedMs;
  }

  /** Zxid of the newest reply. */
  get lastZxid(): number {
    return this.#requests.lastZxid;
  }

  /** The error of the last connection attempt; null if it succeeded. */
  get lastDialError(): Error | null {
    return this.#dialer.lastError;
  }

  /** Whether watches are set again after a reconnect. */
  get rearmsWatches(): boolean {
    return this.#settings.rearmWatches;
  }

  /**
   * Sends a request, or queues it without a connection. Rejects it after the end of the session.
   */
  submit(request: PendingRequest): void {
    this.#hooks?.onCall(request);
    if (this.#isEnding) this.#rejectAfterEnd(request);
    else this.queue.submit(request);
  }

  /**
   * Sends a credential now and over every later connection. The returned request settles when a
   * server has answered.
   */
  addAuth(credential: Credential): Request<null, void> {
    const request = this.#requests.addCredential(credential);
    if (this.#isEnding) this.#rejectAfterEnd(request);
    else if (this.#phase === 'connected') this.#requests.sendCredential(credential);
    return request;
  }

  /** Measures the duration of a ping, ms. Fails without a connection, except during a move. */
  ping(): Request<null, number> {
    const request = this.#requests.createPing();
    if (this.#phase === 'ended') this.#rejectAfterEnd(request);
    else if (this.#phase === 'connected') this.#requests.sendPing(request);
    else if (this.#isMoving) this.#requests.deferPing(request);
    else request.rejectConnectionLoss(new Error('there is no connection'));
    return request;
  }

  /**
   * Replaces the list of servers, or the name that is looked up for it.
   *
   * @returns whether the session moves to another server, which it does when the calls in flight
   * are answered
   */
  updateServers(servers: readonly HostPort[], srvName: string | null): boolean {
    if (this.#isEnding) return false;
    const isConnected = this.#phase === 'connected';
    const moves = this.#dialer.update(servers, srvName, isConnected);
    const cause = new Error('the client moves to another server, since the list has changed');
    if (moves && isConnected) this.queue.quiesce(() => this.#disconnect(cause, true));
    // The host of the current DNS lookup may no longer be on the list.
    else if (this.#phase === 'dialing' && this.#connection === null) this.#dial();
    else if (moves) this.#disconnect(cause);
    this.onServersFound();
    return moves;
  }

  /** Closes the session after all calls made before; with `keepSession` only the connection. */
  close(keepSession: boolean): Promise<void> {
    if (this.#closePromise !== null) {
      if (keepSession) this.#end({ status: 'closed' });
      return this.#closePromise;
    }
    this.#closePromise = new Promise((resolve) => {
      this.#resolveClose = resolve;
    });
    const closePromise = this.#closePromise;
    if (this.#phase === 'ended') {
      this.#resolveClose();
    } else if (keepSession || !(this.#phase === 'connected' || this.#isMoving)) {
      this.#end({ status: 'closed' });
    } else {
      this.queue.resume();
      const request = new Request(closeSession, noTarget, null, null);
      this.#hooks?.onCall(request);
      this.queue.submit(request);
      const end = (): void => this.#end({ status: 'closed' });
      request.promise.then(end, end);
    }
    return closePromise;
  }

  // DialerOwner

  onServersFound(): void {
    if (this.#phase !== 'waiting') return;
    this.#dialer.reschedule();
    this.#timer.arm();
  }

  onNoServers(cause: Error): void {
    this.#requests.rejectAll((request) => request.rejectConnectionLoss(cause));
  }

  onReadWriteServer(server: HostPort): void {
    if (this.state.status !== 'connectedReadOnly') return;
    this.#dialer.prefer(server);
    this.#disconnect(
      new Error(`the client moves from a read-only server to ${formatServer(server)}`),
    );
  }

  // ConnectionOwner

  onReached(): void {
    this.#activity.onReceived(this.#ports.clock.nowMs());
  }

  createHandshake(): HandshakeRequest {
    const { sessionTimeoutMs, canBeReadOnly } = this.#settings;
    // A server that is behind the newest event would show older data, and send the event again.
    const lastZxid = Math.max(this.#requests.lastZxid, this.watches.newestZxid);
    const nowMs = this.#ports.clock.nowMs();
    this.#activity.onSent(nowMs);
    this.#requests.contact.onHandshakeSent(nowMs);
    return { ticket: this.#ticketToResume, sessionTimeoutMs, lastZxid, canBeReadOnly };
  }

  acceptHandshake(reply: HandshakeReply | null): boolean {
    if (reply === null) {
      this.#end({ status: 'expired', by: 'server' });
      return false;
    }
    const ticket = this.#ticketToResume;
    if (ticket !== null && ticket.id !== reply.ticket.id) {
      this.#rejectNewSession(reply);
      return false;
    }
    this.#isResumed = ticket !== null;
    this.#ticket = reply.ticket;
    this.#sessionTimeoutMs = reply.sessionTimeoutMs;
    this.#activity.update(reply.sessionTimeoutMs, this.#dialer.serverCount);
    this.#activity.wasConnected = true;
    this.#hasSeenReadWrite ||= !reply.readOnly;
    this.#isReadOnly = reply.readOnly;
    this.#requests.contact.onHandshakeReply(reply.readOnly);
    return true;
  }

  onSaslFailed(cause: SaslError): void {
    this.#end({ status: 'authFailed', cause });
  }

  onConnected(stream: Stream): void {
    this.#phase = 'connected';
    this.#isMoving = false;
    this.#dialer.recordSuccess();
    this.#changeState({
      status: this.#isReadOnly ? 'connectedReadOnly' : 'connected',
      sessionId: this.#ticket?.id ?? 0n,
      sessionTimeoutMs: this.#sessionTimeoutMs,
      server: formatServer(this.#dialer.server),
      resumed: this.#isResumed,
    });
    this.#requests.start(stream, this.#isReadOnly);
    if (this.#ports.clock.nowMs() >= this.#activity.pingDeadlineMs) this.#requests.sendPing(null);
    if (this.#isReadOnly) this.#dialer.findReadWriteServer();
    this.#timer.arm();
  }

  onReceived(): void {
    this.#activity.onReceived(this.#ports.clock.nowMs());
  }

  onReply(reader: JuteReader): void {
    if (!this.#requests.onReply(reader)) this.#end({ status: 'authFailed' });
  }

  onDrained(): void {
    this.#requests.resume();
  }

  onDisconnected(cause: Error): void {
    this.#disconnect(cause);
  }

  // DeadlineOwner

  deadlineMs(): number {
    const { readDeadlineMs, pingDeadlineMs, expirationMs } = this.#activity;
    if (this.#phase === 'connected') return Math.min(readDeadlineMs, pingDeadlineMs);
    return Math.min(this.#dialDeadlineMs, expirationMs);
  }

  onPause(pauseMs: number): void {
    this.#activity.onPause(pauseMs);
  }

  onDeadline(nowMs: number): void {
    const { readDeadlineMs, pingDeadlineMs, expirationMs } = this.#activity;
    if (this.#phase === 'connected') {
      if (nowMs >= readDeadlineMs) this.#timeOut(this.#activity.silenceMs(nowMs));
      else if (nowMs >= pingDeadlineMs) this.#requests.sendPing(null);
    } else if (nowMs >= expirationMs) {
      this.#end({ status: 'expired', by: 'client' });
    } else if (nowMs >= this.#dialDeadlineMs) {
      if (this.#phase === 'waiting') this.#dial();
      else this.#timeOut(nowMs - this.#dialer.startMs);
    }
  }

  /** When the next connection attempt starts, or the current one has taken too long. */
  get #dialDeadlineMs(): number {
    const { nextMs, startMs } = this.#dialer;
    return this.#phase === 'waiting' ? nextMs : this.#activity.connectDeadlineMs(startMs);
  }

  /**
   * Connects again when the calls in flight are answered, so that none of them fails. The session
   * may have little time left, so the client dials the same server, and at once.
   */
  #revalidate(): void {
    if (this.#isEnding || this.queue.isQuiescing) return;
    const cause = new Error('the client was paused for most of its session timeout, or longer');
    this.queue.quiesce(() => {
      this.#disconnect(cause, true);
      this.#dialer.prefer(this.#dialer.server);
      this.#dialer.schedule(0);
      this.#timer.arm();
    });
  }

  #timeOut(ms: number): void {
    const server = formatDialedServer(this.#dialer.server);
    const reason =
      this.#connection === null
        ? `the DNS lookup of ${server} timed out after ${Math.round(ms)} ms`
        : `${server} has sent nothing for ${Math.round(ms)} ms`;
    this.#disconnect(new ConnectionTimeoutError(reason));
  }

  /** True after `close()` or the end of the session. */
  get #isEnding(): boolean {
    return this.#phase === 'ended' || this.#closePromise !== null;
  }

  /** The session to resume over the next connection; null to start a new one. */
  get #ticketToResume(): SessionTicket | null {
    return this.#hasSeenReadWrite && this.#ticket?.id !== 0n ? this.#ticket : null;
  }

  #changeState(state: ConnectionState): void {
    this.feed.change(state);
    this.#hooks?.onState(state);
  }

  #dial(): void {
    this.#phase = 'dialing';
    this.#dialer.startAttempt((error, server) => {
      this.#activity.update(this.#sessionTimeoutMs, this.#dialer.serverCount);
      if (error === null)
        this.#connection = new ServerConnection(server, this, this.#settings, this.#ports);
      else this.#disconnect(error);
      this.#timer.arm();
    });
  }

  /**
   * Closes a new session that the server has created in place of the existing one, as ClickHouse
   * Keeper does: it lacks the ephemeral znodes and watches. The existing session has expired,
   * unless the server is read-only and cannot know it.
   */
  #rejectNewSession({ readOnly }: HandshakeReply): void {
    this.#connection?.write(encodeCloseSession());
    const server = formatDialedServer(this.#dialer.server);
    if (readOnly) this.#disconnect(new Error(`${server} does not know the session`));
    else this.#end({ status: 'expired', by: 'server' });
  }

  /**
   * Drops the connection, or the attempt to make one, and schedules the next attempt.
   *
   * @param isMove true when no request is in flight: the waiting ones are sent over the next
   * connection
   */
  #disconnect(cause: Error, isMove = false): void {
    if (this.#phase === 'ended' || this.#phase === 'waiting') return;
    const wasConnected = this.#phase === 'connected';
    this.#closeConnection();
    if (this.#closePromise !== null) {
      this.#end({ status: 'closed' });
      return;
    }
    this.#phase = 'waiting';
    this.#isMoving = isMove;
    const { reconnectJitterMs, retryDelayMs } = this.#settings;
    const isReconnect = this.#activity.wasConnected;
    let delayMs = isReconnect ? this.#ports.random.below(reconnectJitterMs + 1) : 0;
    if (wasConnected) {
      this.#changeState({ status: 'disconnected', cause });
      if (isMove) this.#requests.deferPings();
      else this.#requests.rejectOrRetryAll(cause);
    } else if (this.#dialer.recordFailure(cause)) {
      delayMs += retryDelayMs;
      this.#requests.rejectAll((request) => request.rejectConnectionLoss(cause));
    }
    this.#dialer.schedule(delayMs);
    this.#timer.arm();
  }

  /** Ends the session: rejects all calls, notifies all watchers, and stops dialing. */
  #end(state: ConnectionState): void {
    if (this.#phase === 'ended') return;
    this.#phase = 'ended';
    this.#closeConnection();
    this.#dialer.close();
    this.#timer.close();
    this.#changeState(state);
    this.#requests.close((request) => this.#rejectAfterEnd(request));
    this.watches.onSessionEnded();
    this.#resolveClose();
  }

  #closeConnection(): void {
    this.#dialer.cancel();
    this.queue.detach();
    this.watches.accessNotices.onDisconnected();
    this.#connection?.close();
    this.#connection = null;
  }

  #rejectAfterEnd(request: PendingRequest): void {
    const { operation, path } = request;
    const isClosed = this.#closePromise !== null;
    const error = sessionEndedError(this.state, operation.action, path, isClosed);
    request.reject(Object.assign(error, { mayHaveHappened: !request.neverSent }));
  }
}
