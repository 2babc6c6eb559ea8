import { ErrorCode, JuteError, type JuteReader, SpecialXid } from '@meerkat/protocol';
import type { Clock, Stream } from '../base/ports.ts';
import { type Credential, Credentials } from '../requests/credentials.ts';
import type { HookRunner } from '../requests/hooks.ts';
import { Pings } from '../requests/pings.ts';
import type { PendingRequest, Request } from '../requests/request.ts';
import { RequestQueue } from '../requests/request-queue.ts';
import type { WatchManager } from '../watches/watch-manager.ts';
import type { Activity } from './activity.ts';
import { Contact } from './contact.ts';
import type { SessionSettings } from './session-settings.ts';

/** The parts of a session that its requests depend on. */
export interface RequestContext {
  readonly settings: SessionSettings;
  readonly clock: Clock;
  readonly hooks: HookRunner | null;
  readonly activity: Activity;
  readonly watches: WatchManager;
  /** The client was silent for so long that only a new connection can confirm its session. */
  onLongSilence(): void;
}

/** The requests of one session: calls, pings and credentials. Matches them with the replies. */
export class SessionRequests {
  readonly queue: RequestQueue;
  readonly contact: Contact = new Contact();
  readonly #context: RequestContext;
  readonly #credentials = new Credentials();
  readonly #pings = new Pings();
  #lastZxid = 0;

  constructor(context: RequestContext) {
    const { settings, clock, activity } = context;
    this.#context = context;
    const onSent = (nowMs: number): void => {
      activity.onSent(nowMs);
      if (this.contact.checkSilence(nowMs, activity.unsentMsMax)) context.onLongSilence();
      this.contact.onSent(nowMs, this.queue.inFlight + this.#pings.inFlight, activity.idleMsMax);
    };
    this.queue = new RequestQueue({ limits: settings.limits, clock, onSent });
    for (const credential of settings.credentials) {
      // The state `authFailed` reports a rejection.
      this.#credentials.add(credential).promise.catch(() => {});
    }
  }

  /** Zxid of the newest reply. */
  get lastZxid(): number {
    return this.#lastZxid;
  }

  /**
   * Adds a credential, to be sent over every later connection. The returned request settles when a
   * server has answered.
   */
  addCredential(credential: Credential): Request<null, void> {
    const request = this.#credentials.add(credential);
    this.#context.hooks?.onCall(request);
    return request;
  }

  /** Sends a credential over the current connection. */
  sendCredential(credential: Credential): void {
    this.queue.sendPacket((writer) => this.#credentials.write(writer, credential));
  }

  /** Creates a call that measures the duration of a ping, for `sendPing`. */
  createPing(): Request<null, number> {
    const request = this.#pings.request();
    this.#context.hooks?.onCall(request);
    return request;
  }

  /** Sends a ping. @param request null for a ping that only keeps the session alive */
  sendPing(request: Request<null, number> | null): void {
    const { clock, activity } = this.#context;
    const nowMs = clock.nowMs();
    activity.onSent(nowMs);
    this.#pings.send(this.queue, nowMs, request);
  }

  /**
   * Sends credentials, then watches, then the waiting requests over a new connection
   * (`ClientCnxn.primeConnection`).
   */
  start(stream: Stream, isReadOnly: boolean): void {
    this.queue.attach(stream);
    for (const credential of this.#credentials.forNewConnection()) this.sendCredential(credential);
    this.#context.watches.accessNotices.onConnected(this.queue);
    const { rearmWatches, limits } = this.#context.settings;
    if (rearmWatches) {
      const { setWatchesBytesMax, requestBytesMax } = limits;
      const bytesMax = Math.min(setWatchesBytesMax, requestBytesMax - setWatchesHeadBytes);
      this.#context.watches.rearm(this.queue, bytesMax, isReadOnly);
    }
    for (const request of this.#pings.takeDeferred()) this.sendPing(request);
    this.resume();
  }

  /** Sends waiting requests, after the stream has accepted more bytes. */
  resume(): void {
    this.queue.pump();
    this.queue.flush();
  }

  /**
   * Settles the request that a reply belongs to, or delivers a watch event.
   *
   * @returns false when the server has rejected the credentials
   * @throws ProtocolError | JuteError when the reply is malformed
   */
  onReply(reader: JuteReader): boolean {
    const xid = reader.readInt();
    const zxid = reader.readLongAsDouble();
    const code = reader.readInt();
    if (xid === SpecialXid.notification) {
      this.#context.watches.onEvent(reader, zxid);
    } else if (xid === SpecialXid.ping) {
      this.#context.watches.onProgress(zxid);
      this.contact.onReply();
      this.#pings.onReply(this.#context.clock.nowMs());
    } else if (xid === SpecialXid.auth) {
      this.#credentials.onReply(code);
      return code !== ErrorCode.authFailed;
    } else {
      const request = this.queue.matchReply(xid);
      if (code !== ErrorCode.sessionExpired) this.contact.onReply();
      if (zxid > 0) this.#lastZxid = zxid;
      this.#context.watches.onReply(request, zxid, code);
      this.#settle(request, reader, code);
    }
    return true;
  }

  /** Sends a ping over the next connection. */
  deferPing(request: Request<null, number>): void {
    this.#pings.defer(request);
  }

  /** Sends the unanswered pings again over the next connection. */
  deferPings(): void {
    this.#pings.deferAll();
  }

  /** Passes the sent requests, the waiting ones and the pings to `reject`, in this order. */
  rejectAll(reject: (request: PendingRequest) => void): void {
    this.queue.rejectAll(reject);
    this.#pings.rejectAll(reject);
  }

  /** As `rejectAll`, for a lost connection: sends reads again, if option `retryReads` is set. */
  rejectOrRetryAll(cause: Error): void {
    const { retryReads } = this.#context.settings;
    this.rejectAll((request) => {
      if (retryReads && request.operation.isRead === true && !request.isSettled)
        this.queue.submit(request);
      else request.rejectConnectionLoss(cause);
    });
  }

  /**
   * As `rejectAll`, at the end of the session: includes the credentials that no server has
   * answered.
   */
  close(reject: (request: PendingRequest) => void): void {
    this.rejectAll(reject);
    this.#credentials.rejectAll(reject);
  }

  #settle(request: PendingRequest, reader: JuteReader, code: number): void {
    // The server keeps the watch of an aborted call. The client ignores its events.
    const isWanted = !request.isSettled;
    try {
      if (request.onReply(reader, code) && isWanted) this.#context.watches.register(request, code);
    } catch (error) {
      if (error instanceof JuteError) request.rejectConnectionLoss(error);
      throw error;
    }
  }
}

/** Size of a setWatches2 request without its paths: xid, opcode, zxid, five counts, a marker. */
const setWatchesHeadBytes = 40;
