import type { ConnectionState, HostPort, Random } from '@meerkat/client/browser';
import {
  type PendingRequest,
  Session,
  settingsOf,
  type Watcher,
  type WatchKind,
} from '@meerkat/client/core';
import type { PeerStreamId } from '@meerkat/engine';
import { type JuteReader, type JuteWriter, OpCode } from '@meerkat/protocol';
import { digestIdOf, type ManualClock, type PeerFabric } from '@meerkat/world';
import type { CheckerHost } from '../checkers/checker-host.ts';
import { ConnectionChecker } from '../checkers/connection-checker.ts';
import type { SentRequest } from '../checkers/sent-request.ts';
import { SessionRecord } from '../checkers/session-record.ts';
import { type ConnectionTap, SimulatedClientPorts } from '../members/client-ports.ts';
import type { ModelRead } from '../model/model-reads.ts';
import { isOfKeeper, type ModelWrite } from '../model/model-tree.ts';
import type { Operation } from '../model/operations.ts';
import { encodeRequest } from '../model/random-requests.ts';

/** The options of a simulated client. */
export interface SimulatedClientOptions {
  readonly clock: ManualClock;
  readonly fabric: PeerFabric;
  readonly random: Random;
  /** `host:port,host:port,…` */
  readonly servers: string;
  readonly checkers: CheckerHost;
  /** Resolves a listed server to its current client address. Default: the listed address. */
  readonly locate?: (server: HostPort) => HostPort;
  /**
   * Called when a connection of a live session is closed, by either side. Not called for the greedy
   * client.
   */
  readonly onConnectionLost?: (connection: ConnectionChecker) => void;
}

/** How a session of a simulated client is opened. */
export interface OpenOptions {
  readonly sessionTimeoutMs: number;
  /** Whether the client accepts a read-only member; default false. */
  readonly canBeReadOnly?: boolean;
  /** The servers to connect to, `host:port,…`; default: all. */
  readonly servers?: string;
  /** Digest credentials and the resulting identity; null for no authentication. */
  readonly credentials: { readonly auth: string; readonly digestId: string } | null;
  /** Additional digest credentials; none by default. */
  readonly moreCredentials?: readonly string[];
}

/**
 * A client of a simulated ensemble: runs the client library's session core on its own host, across
 * restarts. Owns the pending requests. Every connection has a checker.
 */
export class SimulatedClient {
  readonly name: string;
  readonly host: string;
  /** The record of the current session. */
  record: SessionRecord = new SessionRecord('');
  /** The connection that was opened last, null before. */
  connection: ConnectionChecker | null = null;
  /** Writes of this process that succeeded or failed as expected. */
  successes = 0;
  lives = 0;
  /** The client exceeds limits and may be refused or disconnected for that. */
  isGreedy = false;
  readonly #options: SimulatedClientOptions;
  #ports: SimulatedClientPorts | null = null;
  #session: Session | null = null;
  #requests = new Set<SimulatedRequest>();
  #connections = 0;
  /** The sessions of all its processes, by the client's end of their connections. */
  readonly #records = new Map<PeerStreamId, SessionRecord>();

  constructor(number: number, options: SimulatedClientOptions) {
    this.name = `c${number}`;
    this.host = `10.0.0.${number}`;
    this.#options = options;
  }

  /** The current session; null while the client is down. */
  get session(): Session | null {
    return this.#session;
  }

  /** Returns the session of a connection, including those from before a restart. */
  recordOf(stream: PeerStreamId): SessionRecord | undefined {
    return this.#records.get(stream);
  }

  /** The state of its connection; null while it is down. */
  get state(): ConnectionState | null {
    return this.#session?.state ?? null;
  }

  get isPaused(): boolean {
    return this.#ports?.process.isPaused ?? false;
  }

  /** Whether a server serves the session now. */
  get isConnected(): boolean {
    return this.#session?.state.status === 'connected';
  }

  /** Whether a member without a leader serves it now. */
  get isConnectedReadOnly(): boolean {
    return this.#session?.state.status === 'connectedReadOnly';
  }

  /** Whether there is no session, or one that is over. */
  get isIdle(): boolean {
    const status = this.#session?.state.status;
    return (
      status === undefined || status === 'expired' || status === 'closed' || status === 'authFailed'
    );
  }

  /** Requests without an answer. */
  get underWay(): number {
    return this.#requests.size;
  }

  /** Starts a process with a new session. */
  open(options: OpenOptions): void {
    const { sessionTimeoutMs, credentials, servers, canBeReadOnly = false } = options;
    const { moreCredentials = [] } = options;
    this.crash();
    this.lives += 1;
    this.successes = 0;
    const record = new SessionRecord(credentials?.digestId ?? '');
    record.askedTimeoutMs = sessionTimeoutMs;
    record.isGreedy = this.isGreedy;
    this.record = record;
    const { servers: all, checkers } = this.#options;
    const ports = new SimulatedClientPorts(this.host, this.#options, (server) => {
      // The client asks for a server that accepts writes.
      if (this.isConnectedReadOnly) return nobodyListens;
      this.#connections += 1;
      const name = `${this.name}.${this.#connections}@${server.host}`;
      const connection = new ConnectionChecker(name, record, checkers, (xid) => this.#sentAs(xid));
      connection.serverHost = server.host;
      this.connection = connection;
      return this.#tapOf(connection);
    });
    this.#ports = ports;
    record.otherIds = moreCredentials.map(digestIdOf);
    const proofs = credentials === null ? moreCredentials : [credentials.auth, ...moreCredentials];
    const auth = proofs.map((each) => ({ scheme: 'digest', auth: each }));
    const retryDelayMs = 500;
    const settings = settingsOf(servers ?? all, {
      sessionTimeoutMs,
      auth,
      retryDelayMs,
      canBeReadOnly,
    });
    ports.run(() => {
      this.#session = new Session(settings, ports);
    });
  }

  /** Submits requests in one turn. */
  submit(requests: readonly (ModelRead | ModelWrite)[]): void {
    const session = this.#session;
    if (session === null) return;
    this.#ports?.run(() => {
      for (const request of requests) session.submit(this.#newRequest(session, request));
    });
  }

  /**
   * Authenticates in the middle of the session. Returns false while a request or watch is pending,
   * because the moment at which the identity takes effect would be ambiguous.
   */
  authenticate(auth: string, digestId: string): boolean {
    const { connection, record } = this;
    if (this.#session === null || connection === null || record.digestId !== '') return false;
    if (this.underWay > 0 || !connection.watches.isEmpty) return false;
    if (this.#session.watches.registry.hasPersistent) return false;
    this.#ports?.run(() => {
      // Refused credentials end the session, which the checkers would notice.
      this.#session?.addAuth({ scheme: 'digest', auth }).promise.catch(() => {});
    });
    record.digestId = digestId;
    return true;
  }

  /** Closes the session gracefully. */
  close(): void {
    const session = this.#session;
    if (session === null) return;
    this.#ports?.run(() => {
      const request = this.#newRequest(session, { kind: 'closeSession' });
      request.onAnswered = () => void session.close(true);
      session.submit(request);
    });
  }

  /** Kills the process without closing its session. */
  crash(): void {
    this.#ports?.crash();
    if (this.connection !== null) this.connection.isOver = true;
    this.#ports = null;
    this.#session = null;
    this.connection = null;
    this.#requests = new Set();
  }

  /** Pauses the process. */
  pause(ms: number): void {
    this.#ports?.process.pause(ms);
  }

  /** Ends a pause early. */
  resume(): void {
    this.#ports?.process.resume();
  }

  /** Attaches a checker to the connection and records its session. */
  #tapOf(connection: ConnectionChecker): ConnectionTap {
    const { session } = connection;
    return {
      onDialled: (stream) => {
        this.#records.set(stream, session);
        connection.onDialled(stream);
      },
      onSent: (bytes) => connection.onSent(bytes),
      onReceived: (bytes) => connection.onReceived(bytes),
      onEnded: () => {
        connection.onEnded();
        const isOver = session.isClosing || session.isToldExpired || session.isGreedy;
        if (connection.isEstablished && !isOver) this.#options.onConnectionLost?.(connection);
      },
    };
  }

  #newRequest(session: Session, request: ModelRead | ModelWrite): SimulatedRequest {
    const requests = this.#requests;
    const made: SimulatedRequest = new SimulatedRequest(request, (code) => {
      requests.delete(made);
      if ('write' in made.sent && !isUnserved(code)) this.successes += 1;
      if (code !== 0) return;
      if (request.kind === 'removeWatches') {
        session.watches.remove(removedKinds(request.type), request.path, null);
      }
    });
    requests.add(made);
    return made;
  }

  #sentAs(xid: number): SentRequest | undefined {
    for (const request of this.#requests) if (request.xid === xid) return request.sent;
    return undefined;
  }
}

/** Adapts a model request to the client core. It completes within the event, without a promise. */
class SimulatedRequest implements PendingRequest {
  readonly operation: { opcode: number; action: string; watchKind?: WatchKind };
  readonly path: string;
  readonly serverPath: string;
  readonly watcher: Watcher | null;
  readonly sent: SentRequest;
  xid = 0;
  frame: Uint8Array | null = null;
  isSettled = false;
  onAnswered: () => void = () => {};
  readonly #encode: Operation[1];
  readonly #onSettled: (code: number) => void;

  constructor(request: ModelRead | ModelWrite, onSettled: (code: number) => void) {
    const [opcode, encode] = encodeRequest(request);
    const watchKind = watchKindOf(request);
    this.operation = { opcode, action: request.kind, ...(watchKind === null ? {} : { watchKind }) };
    this.path = 'path' in request ? request.path : '';
    this.serverPath = this.path;
    this.watcher = watchKind === null ? null : ignoreEvents;
    this.sent = asSent(request);
    this.#encode = encode;
    this.#onSettled = onSettled;
  }

  get neverSent(): boolean {
    return this.xid === 0;
  }

  encode(writer: JuteWriter): void {
    this.#encode(writer);
  }

  onReply(_reader: JuteReader, code: number): boolean {
    this.#settle(code);
    this.onAnswered();
    return (
      this.watcher !== null &&
      (code === 0 || (this.operation.opcode === OpCode.exists && code === noNode))
    );
  }

  reject(): void {
    this.#settle(unknownOutcome);
  }

  rejectWithCode(code: number): void {
    this.#settle(code);
  }

  rejectConnectionLoss(): void {
    this.#settle(unknownOutcome);
  }

  setLimits(): void {}

  #settle(code: number): void {
    if (this.isSettled) return;
    this.isSettled = true;
    this.#onSettled(code);
  }
}

/** Whether an error says nothing about the request, but about the connection or the session. */
function isUnserved(code: number): boolean {
  return (
    code === notReadOnly ||
    code === unknownOutcome ||
    code === sessionExpired ||
    code === sessionMoved
  );
}

function asSent(request: ModelRead | ModelWrite): SentRequest {
  if (request.kind === 'closeSession') return { end: true };
  return isWrite(request) ? { write: request } : { read: request };
}

function isWrite(request: ModelRead | ModelWrite): request is ModelWrite {
  return writeKinds.has(request.kind) || isOfKeeper(request);
}

function watchKindOf(request: ModelRead | ModelWrite): WatchKind | null {
  if (request.kind === 'addWatch') {
    return request.mode === 0 ? 'persistent' : 'persistentRecursive';
  }
  if (!('watch' in request) || !request.watch) return null;
  return request.kind === 'exists' || request.kind === 'getData' ? 'data' : 'child';
}

/** Which of the client's lists a type of `removeWatches` empties. */
function removedKinds(type: number): readonly WatchKind[] {
  switch (type) {
    case 1:
      return ['child'];
    case 2:
      return ['data', 'exist'];
    case 4:
      return ['persistent'];
    case 5:
      return ['persistentRecursive'];
    default:
      return ['data', 'exist', 'child', 'persistent', 'persistentRecursive'];
  }
}

const writeKinds = new Set(['create', 'delete', 'setData', 'setAcl', 'check', 'multi', 'reconfig']);
const nobodyListens: ConnectionTap = { onSent() {}, onReceived() {}, onEnded() {} };
const ignoreEvents: Watcher = () => {};
const noNode = -101;
const unknownOutcome = -4;
const sessionExpired = -112;
const notReadOnly = -119;
const sessionMoved = -118;
