import { FrameDecoder, type Id, type JuteWriter } from '@meerkat/protocol';
import type { ConnectionId } from '../base/ports.ts';
import { defaultThresholds } from '../base/thresholds.ts';
import type { ClientRules } from '../rules/client-rules.ts';
import type { Session } from '../sessions/session.ts';
import type { Backlog } from './backlog.ts';
import { DeferredRequests } from './deferred-requests.ts';

/** The phases of a connection, in order. */
export const ConnectionPhase = {
  /** Waits for a ConnectRequest. */
  handshake: 0,
  /** Its requests wait until its session is created, or has moved here (`SessionOpening`). */
  establishing: 1,
  /** Runs requests. */
  open: 2,
  /** Ignores what arrives. */
  closed: 3,
} as const;

/** One of the phases. */
export type ConnectionPhase = (typeof ConnectionPhase)[keyof typeof ConnectionPhase];

/**
 * A client connection. Owns what belongs to the connection instead of the session: identities,
 * watches (by `slot`), replies of this turn and waiting requests.
 */
export class ClientConnection {
  readonly id: ConnectionId;
  /**
   * A small number that identifies the connection in the watch table. Reused after the connection
   * is closed.
   */
  readonly slot: number;
  readonly address: string;
  readonly port: number;
  readonly secure: boolean;
  phase: ConnectionPhase = ConnectionPhase.handshake;
  session: Session | null = null;
  /** The negotiated timeout, before the session exists. */
  sessionTimeoutMs = 0;
  /** Its first frame, while that is held or the leader is asked about its session; else null. */
  connectRequest: Uint8Array | null = null;
  /** Whether the client's ConnectRequest has the read-only field. The response then has it, too. */
  hasReadOnlyField = false;
  /** The `secretInUse` of the answer to its handshake; undefined before that answer. */
  passwordSecret: string | null | undefined = undefined;
  /** The client's identities: its address, then what it has proved. */
  authIds: readonly Id[];
  /** The rules for its identities; null if there are none. */
  rules: ClientRules | null = null;
  /** Whether it has restored a watch for the creation of a znode that its rules hide. */
  awaitsHiddenZnode = false;
  /** Whether it has asked for access notices (`protocol/access-notices.ts`). */
  wantsAccessNotices = false;
  /** Whether an identity is required that the connection is not known to have yet. */
  mustSignIn = false;
  /** Whether its only SASL exchange has begun. */
  hasStartedSasl = false;
  /** Whether a SASL token is being checked. All later requests wait for the result. */
  awaitsSasl = false;
  /** Number of this connection's transactions that are not applied yet. */
  pendingWrites = 0;
  /** Their approximate size, bytes. */
  pendingBytes = 0;
  /** Sequence number of its newest pending transaction. */
  newestPendingSequence = 0;
  /** Requests that wait for its transactions; null until there is one. */
  deferred: DeferredRequests | null = null;
  /** Number of waiting requests. */
  deferredCount = 0;
  /** Number of those that may be writes. Later writes wait for them. */
  deferredWrites = 0;
  /** The round that its newest linearizable read waits for (`ReadRounds`). */
  readRound = 0;
  /** Whether the first waiting request could run, but has to wait for another turn. */
  isStalled = false;
  /** Cuts received bytes into frames. */
  readonly frames: FrameDecoder;
  /** Memory of `frames`, as last counted, bytes. */
  unfinishedBytes = 0;
  /** Cost of its latest requests, which `FairService` has not taken from its quota yet. */
  unsettledUnits = 0;
  /** Cost of all its earlier requests. */
  settledUnits = 0;
  /** Size of all its requests, replies and events, bytes. */
  transferredBytes = 0;
  /** Number of times that replies or events were passed to the network. */
  sendCount = 0;
  /** Whether its handshake has asked for a new session, and got one. */
  hasCreatedSession = false;
  /** Total time for which it has waited in favour of other clients, ms. */
  waitedMs = 0;
  /** Total time for which it has waited because a rule limits it, ms. */
  limitedMs = 0;
  /** Monotonic time until which it counts as heavy, ms. */
  heavyUntilMs: number = Number.NEGATIVE_INFINITY;
  /** Whether it has used up its quota, so that its next request has to wait. */
  isOverQuota = false;
  /** Bytes that were read and could not run at once; null until there are some. */
  backlog: Backlog | null = null;
  /** Whether its client has closed it, so that its last reads need no answer. */
  hasLeft = false;
  /** Replies that the network has not got yet; null while there are none. */
  outbox: JuteWriter | null = null;
  /** Whether its watches exceed a limit, so that it gets no more answers (`RefusedWatches`). */
  hasRefusedWatches = false;
  /** Cost of the replays for its persistent watches. */
  replayUnits = 0;
  /** Whether it has asked for Keeper's features, and so expects Keeper's multiRead. */
  speaksKeeper = false;
  /** Whether Keeper's writes were announced to it. */
  expectsKeeperWrites = false;
  /** Memory for its requests in `KeeperReads` and their answers, bytes. */
  keeperReadBytes = 0;
  /** Whether `outbox` has to wait for a reply that is written and sent in slices. */
  isOutboxHeld = false;
  /** Whether the server is closing its session. No answer is sent then. */
  isExpiring = false;
  /** Whether reading from it is paused. */
  isPaused = false;
  /** Bytes that wait to be sent, as last checked; 0 for a few (`UnsentReplies`). */
  unsentBytes = 0;
  /** Monotonic time of its start, ms, for `cons`. */
  readonly openedMs: number;
  readonly stats: ConnectionStats = {
    received: 0,
    sent: 0,
    answered: 0,
    lastType: null,
    lastXid: 0,
    lastZxid: -1,
    lastResponseMs: 0,
    lastLatencyMs: 0,
    minLatencyMs: Infinity,
    maxLatencyMs: 0,
    totalLatencyMs: 0,
  };

  constructor(options: {
    id: ConnectionId;
    slot: number;
    address: string;
    port: number;
    secure: boolean;
    openedMs: number;
    frameBytesMax: number;
  }) {
    this.frames = new FrameDecoder(options.frameBytesMax);
    this.id = options.id;
    this.slot = options.slot;
    this.address = options.address;
    this.port = options.port;
    this.secure = options.secure;
    this.openedMs = options.openedMs;
    this.authIds = [{ scheme: 'ip', id: options.address }];
  }

  /** Whether its ConnectRequest waits until the member serves again. */
  get isHandshakeHeld(): boolean {
    return this.phase === ConnectionPhase.handshake && this.connectRequest !== null;
  }

  /** Whether its handshake is answered, while its requests still wait for the move. */
  get isResuming(): boolean {
    const isEstablishing = this.phase === ConnectionPhase.establishing;
    return isEstablishing && this.session !== null && !this.hasCreatedSession;
  }

  /** Returns the queue of waiting requests, and creates it on the first call. */
  deferredRequests(
    keptBytesMax: number = defaultThresholds.deferredKeptBytesMax,
  ): DeferredRequests {
    this.deferred ??= new DeferredRequests(keptBytesMax);
    return this.deferred;
  }
}

/** The other end of a new connection. */
export interface OpenedClient {
  readonly address: string;
  readonly port: number;
  /** Whether the connection uses TLS. */
  readonly secure: boolean;
  /** The identities that the TLS handshake has proved. Default: none. */
  readonly identities?: readonly Id[];
}

/** Statistics of a connection, for `cons` and `stat`. */
export interface ConnectionStats {
  received: number;
  sent: number;
  answered: number;
  /** Operation code of the last answer; null before the first. */
  lastType: number | null;
  lastXid: number;
  lastZxid: number;
  lastResponseMs: number;
  lastLatencyMs: number;
  minLatencyMs: number;
  maxLatencyMs: number;
  totalLatencyMs: number;
}
