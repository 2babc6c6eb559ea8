import {
  ErrorCode,
  FrameDecoder,
  formatLong,
  formatZxid,
  JuteReader,
  OpCode,
  readConnectRequest,
  readConnectResponse,
  readReplyHeader,
  readWatcherEvent,
  SpecialXid,
} from '@meerkat/protocol';
import { demand, isDeepEqual, type Reply, Violation } from '@meerkat/world';
import type { ConnectionTap } from '../members/client-ports.ts';
import { describeReply } from '../model/describe-reply.ts';
import { isSameMembersText } from '../model/model-members.ts';
import { answerRead, type ModelRead } from '../model/model-reads.ts';
import { configPath } from '../model/model-reconfig.ts';
import { type ModelTree, type ModelWrite, removedDescendants } from '../model/model-tree.ts';
import { ModelWatches } from '../model/model-watches.ts';
import type { CheckerHost } from './checker-host.ts';
import { checkEagerRefusal } from './eager-refusals.ts';
import { checkKeeperFlags } from './keeper-flags.ts';
import type { ModelVersion } from './model-history.ts';
import { ReplayChecker } from './replay-checker.ts';
import { RestoredWatches } from './restored-watches.ts';
import { describeRequest, readRearming, type SentRequest, treeReads } from './sent-request.ts';
import type { Lateness } from './session-moves.ts';
import type { SessionRecord } from './session-record.ts';

/** A request without an answer yet. */
interface Expected {
  readonly xid: number;
  readonly request: SentRequest;
  readonly sentMs: number;
  /** Writes that were acknowledged to any client before it was sent. */
  readonly acknowledgedZxid: number;
  /** Transactions that any client can have seen before it was sent. */
  readonly readZxid: number;
  /** For a setWatches to a known member. */
  restored?: RestoredWatches;
}

/**
 * Checks the traffic of one connection against the committed history. Replies come in request order
 * and match the model at their zxid. No zxid is older than one that the session has seen. A `sync`
 * covers all writes acknowledged to any client. The connection receives exactly the events of its
 * watches, each before the first reply that shows the change. A reply that says that the session
 * has moved or ended, or that the connection is lost, promises nothing about its request.
 */
export class ConnectionChecker implements ConnectionTap {
  readonly session: SessionRecord;
  readonly watches: ModelWatches = new ModelWatches();
  /** Whether a server has accepted the session on this connection. */
  isEstablished = false;
  isOver = false;
  /** When its client sent the connect request, ms. */
  askedMs = 0;
  /** When the client learned that the session was accepted. */
  establishedMs: number = Number.POSITIVE_INFINITY;
  askedZxid = 0;
  establishedZxid: number = Number.POSITIVE_INFINITY;
  isServed = false;
  /** The stream id at the client's end. */
  stream = 0;
  /** The server; '' if unknown. */
  serverHost = '';
  readonly name: string;
  readonly #host: CheckerHost;
  readonly #requestOf: (xid: number) => SentRequest | undefined;
  readonly #expected: Expected[] = [];
  readonly #pings: number[] = [];
  readonly #toServer = new FrameDecoder(2 ** 31 - 1);
  readonly #toClient = new FrameDecoder(2 ** 31 - 1);
  /** The server has no leader and serves its local state. */
  #isReadOnly = false;
  #isGreeted = false;
  #speaksKeeper = false;
  #wasEndedWhenGreeted = false;
  #wasLocalWhenGreeted = false;
  #askedForSession = '';
  /** Place in the history up to which watches have fired. */
  #fired = 0;
  #due: { zxid: number; isUnordered: boolean; events: string[] } = {
    zxid: 0,
    isUnordered: false,
    events: [],
  };
  #caughtUp: string[] = [];
  #handshakeZxid = 0;
  /** The unanswered setWatches2. */
  #replay: ReplayChecker | null = null;
  /**
   * Lower bound for reads: the newest acknowledged zxid when the last completed `sync` was sent.
   */
  #syncedZxid = 0;

  /** @param requestOf returns the request that the client sent with an xid */
  constructor(
    name: string,
    session: SessionRecord,
    host: CheckerHost,
    requestOf: (xid: number) => SentRequest | undefined,
  ) {
    this.name = name;
    this.session = session;
    this.#host = host;
    this.#requestOf = requestOf;
  }

  /** Requests without an answer. */
  get unanswered(): number {
    return this.#expected.length;
  }

  /** Number of its reconfigurations so far. */
  reconfigCount = 0;
  /** Number of descendants that its recursive removals have asked to delete. */
  removedCount = 0;

  /** When the oldest request without an answer was sent; `Infinity` when there is none. */
  get oldestRequestMs(): number {
    return this.#expected[0]?.sentMs ?? Number.POSITIVE_INFINITY;
  }

  onDialled(stream: number): void {
    this.stream = stream;
  }

  onSent(bytes: Uint8Array): void {
    forEachFrame(this.name, this.#toServer, bytes, (frame) => this.onFrameSent(frame));
  }

  onReceived(bytes: Uint8Array): void {
    forEachFrame(this.name, this.#toClient, bytes, (frame) => this.onFrameReceived(frame));
  }

  onEnded(): void {
    this.isOver = true;
  }

  /**
   * Call it after all events were delivered.
   * @throws Violation when an event is missing
   */
  checkAllEvents(): void {
    this.#fireUpTo(this.#host.history.last.zxid);
    this.#demandNoneDue('at the end');
  }

  /**
   * Everything that the member had applied up to `zxid` has arrived.
   *
   * @throws Violation when an event of it has not
   */
  checkEventsUpTo(zxid: number): void {
    if (this.#isReadOnly) return;
    this.#fireUpTo(zxid);
    if (this.#due.zxid <= zxid) this.#demandNoneDue('in time');
  }

  /** Like `onSent`, for a whole frame without its length. */
  onFrameSent(frame: Uint8Array): void {
    const reader = new JuteReader(frame);
    if (!this.#isGreeted) {
      this.#isGreeted = true;
      this.askedMs = this.#host.nowMs();
      this.askedZxid = this.#host.proposedZxid?.() ?? 0;
      this.session.moves.asked(this);
      const { sessionIdHi, sessionIdLo, lastZxidSeen } = readConnectRequest(reader);
      const { seenZxid } = this.session;
      this.#handshakeZxid = lastZxidSeen;
      // A recording does not show which bytes have reached the client.
      const isSaid = this.serverHost === '' || lastZxidSeen >= seenZxid;
      demand(isSaid, 'a client sends its last seen zxid to each server', () => {
        return `${this.name} says ${formatZxid(lastZxidSeen)}, and has seen ${formatZxid(seenZxid)}`;
      });
      const isNew = sessionIdHi === 0 && sessionIdLo === 0;
      this.#askedForSession = isNew ? '' : formatLong(sessionIdHi, sessionIdLo);
      const { history } = this.#host;
      this.#wasEndedWhenGreeted = history.hasEnded(this.#askedForSession);
      this.#wasLocalWhenGreeted = history.isLocalAt(history.last, this.#askedForSession);
      return;
    }
    const xid = reader.readInt();
    const type = reader.readInt() as OpCode;
    const nowMs = this.#host.nowMs();
    if (xid === SpecialXid.ping) {
      this.#pings.push(nowMs);
      return;
    }
    if (xid === SpecialXid.auth) return;
    const request =
      xid === SpecialXid.setWatches ? readRearming(type, reader) : this.#requestOf(xid);
    if (request === undefined)
      throw new Error(`${this.name} sent #${xid}, which no client has requested`);
    const { acknowledgedZxid, readZxid = 0 } = this.#host;
    this.#host.logEvent(`${this.name} > #${xid} ${describeRequest(request)}`);
    const expected: Expected = { xid, request, sentMs: nowMs, acknowledgedZxid, readZxid };
    this.#expected.push(expected);
    if ('write' in request) {
      const { write } = request;
      if (write.kind === 'reconfig') this.reconfigCount++;
      this.removedCount += removedDescendants(this.#host.history.last.tree, write);
      const { caller, name } = this.session;
      const { isGreedy, moves } = this.session;
      const isBehindFollower = this.#host.isBehindFollower(this.serverHost);
      const mayHaveMoved = (): boolean => this.serverHost === '' || moves.mayHaveMovedFrom(this);
      const lateness = (zxid: number, movedZxid: number): Lateness =>
        this.serverHost === '' ? 'in time' : moves.lateness(this, zxid, movedZxid);
      const sentMs = nowMs;
      const sent = { write, caller, sentMs, isGreedy, isBehindFollower, mayHaveMoved, lateness };
      this.#host.history.noteSent(name, xid, sent);
    } else if ('end' in request) {
      this.session.isClosing = true;
    } else if (request.read.kind === 'setWatches' && !this.#host.isPredicted) {
      const reach = this.#isReadOnly ? undefined : this.#host.replayReach?.(this.serverHost);
      if (type === OpCode.setWatches2) {
        this.#replay = new ReplayChecker(request.read, this.#handshakeZxid, reach);
      } else if (reach !== undefined) {
        const { history } = this.#host;
        const { caller } = this.session;
        expected.restored = new RestoredWatches(request.read, history, caller, reach.appliedZxid);
      }
    }
  }

  /** Like `onReceived`, for a whole frame without its length. */
  onFrameReceived(frame: Uint8Array): void {
    const reader = new JuteReader(frame);
    if (!this.isEstablished) {
      this.#onWelcome(reader);
      return;
    }
    const { xid, zxid, err } = readReplyHeader(reader);
    // A ping shows nothing, unless its zxid tells the client how far it has come.
    this.isServed ||= zxid !== 0 || (xid !== SpecialXid.ping && xid !== SpecialXid.auth);
    if (xid === SpecialXid.ping) {
      this.#onAnswered(this.#pings.shift() ?? 0);
    } else if (xid === SpecialXid.notification) {
      const { type, path } = readWatcherEvent(reader);
      this.#onEvent(`${type} ${path}`, zxid);
    } else if (xid !== SpecialXid.auth) {
      this.#onReply({ xid, zxid, err, body: reader });
    }
  }

  #onAnswered(sentMs: number): void {
    this.session.answered(sentMs);
    if (!this.#isReadOnly) this.#host.onAnswered?.(this, sentMs);
  }

  #onWelcome(reader: JuteReader): void {
    const { sessionIdHi, sessionIdLo, timeOut, readOnly } = readConnectResponse(reader);
    this.#isReadOnly = readOnly === true;
    this.isEstablished = true;
    const { session } = this;
    if (timeOut <= 0) {
      this.#host.logEvent(`${this.name} is told that its session has expired`);
      session.isToldExpired = true;
      session.mustHaveEnded ||= !this.#wasLocalWhenGreeted;
      return;
    }
    const name = formatLong(sessionIdHi, sessionIdLo);
    demand(!this.#wasEndedWhenGreeted, 'an ended session is never resumed', () => {
      return `${this.name} is accepted with ${name}`;
    });
    demand(
      this.#askedForSession === '' || this.#askedForSession === name,
      'a session keeps its id',
      () => {
        return `${this.name} asked for ${this.#askedForSession} and got ${name}`;
      },
    );
    const { history, hasLocalSessions } = this.#host;
    const isKnown = history.last.sessions.has(name) || history.hasEnded(name);
    if (hasLocalSessions && !isKnown && this.#askedForSession === '') {
      history.noteLocal(name);
      session.isLocal = true;
    }
    demand(
      session.isLocal ||
        // The session may have ended before its client receives the reply.
        history.last.sessions.has(name) ||
        history.hasEnded(name) ||
        this.#askedForSession !== '',
      'a session is committed before it is given',
      () => {
        return `${this.name} got ${name}, which no transaction has created`;
      },
    );
    this.establishedMs = this.#host.nowMs();
    this.establishedZxid = this.#host.proposedZxid?.() ?? 0;
    session.name = name;
    session.granted(timeOut, this.establishedMs);
    session.answered(this.askedMs);
    this.#fired = history.indexAt(session.seenZxid);
    this.#host.logEvent(`${this.name} has session ${name} for ${timeOut} ms`);
  }

  #onEvent(event: string, zxid: number): void {
    this.#host.counts.events += 1;
    this.#host.logEvent(`${this.name} < event ${event} ${zxid === -1 ? '' : formatZxid(zxid)}`);
    if (zxid === -1) {
      this.#caughtUp.push(event);
      return;
    }
    if (this.#replay !== null) this.#beginReplay(this.#replay);
    this.#fireUpTo(zxid);
    const due = this.#due;
    const index = due.isUnordered ? due.events.indexOf(event) : 0;
    const isDue = due.zxid === zxid && due.events[index] === event;
    const isRestored = this.#expected[0]?.restored?.onEvent(event, zxid) === true;
    if (isRestored && !isDue && (due.events.length === 0 || due.zxid === zxid)) return;
    demand(isDue, 'each watch fires once, in order', () => {
      return `${this.name} got ${event} of ${formatZxid(zxid)}, due were [${due.events.join()}] of ${formatZxid(due.zxid)}`;
    });
    due.events.splice(index, 1);
  }

  #beginReplay(replay: ReplayChecker): void {
    if (replay.begin(this.watches)) this.#fired = this.#host.history.indexAt(replay.afterZxid);
  }

  #onReply(reply: Reply): void {
    this.#host.counts.replies += 1;
    const { xid, zxid, err } = reply;
    const expected = this.#expected.shift();
    this.#host.logEvent(`${this.name} < #${xid} ${err} at ${formatZxid(zxid)}`);
    demand(expected?.xid === xid, 'replies come in the order of the requests', () => {
      return `${this.name} got #${xid} in place of #${expected?.xid}`;
    });
    const { session } = this;
    this.#onAnswered(expected.sentMs);
    const replay = this.#replay;
    this.#replay = null;
    if (
      err === 0 &&
      replay?.isConfirmed(this.name, zxid, this.#host.history, session.caller) === true
    ) {
      this.#beginReplay(replay);
      return this.checkEventsUpTo(replay.throughZxid);
    }
    if (err === ErrorCode.sessionExpired) this.#checkExpired(reply);
    if (lateErrors.has(err) && !('end' in expected.request) && !this.#host.isPredicted) return;
    if (
      zxid === 0 &&
      this.#host.hasEagerAclCheck &&
      !this.#isReadOnly &&
      'write' in expected.request
    ) {
      const { write } = expected.request;
      return checkEagerRefusal(this.#host.history, session, { xid, write, err });
    }
    this.#fireUpTo(zxid);
    this.#demandNoneDue(`at #${xid} of ${formatZxid(zxid)}`);
    demand(zxid >= session.seenZxid, 'a session never sees the past', () => {
      return `${this.name} got #${xid} at ${formatZxid(zxid)}, after ${formatZxid(session.seenZxid)}`;
    });
    const remainder = expected.restored?.remainder(zxid, this.#caughtUp, this.watches);
    if ('read' in expected.request)
      this.#checkRead(expected, remainder ?? expected.request.read, reply);
    else this.#checkWrite(expected, reply);
    session.seenZxid = zxid;
  }

  /** A session that was local at the zxid of the reply may have been upgraded since. */
  #checkExpired({ xid, zxid }: Reply): void {
    const [{ history }, { name, isLocal }] = [this.#host, this.session];
    const version = isLocal ? history.at(history.indexAt(zxid)) : history.last;
    demand(!version.sessions.has(name), 'a live session is never reported as expired', () => {
      return `${this.name} #${xid} at ${formatZxid(zxid)}`;
    });
  }

  #checkRead(expected: Expected, read: ModelRead, reply: Reply): void {
    const { xid, sentMs, acknowledgedZxid } = expected;
    const { history, isPredicted = false } = this.#host;
    const { zxid, err } = reply;
    const what = (): string =>
      `${this.name} #${xid} ${JSON.stringify(read)} at ${formatZxid(zxid)}`;
    const isLinearizable =
      treeReads.has(read.kind) && this.#host.hasLinearizableReads?.(this.serverHost) === true;
    if (this.#isReadOnly && (read.kind === 'sync' || isLinearizable)) {
      return this.#checkRefused(what, err);
    }
    if (isLinearizable) this.#checkLinearizable(expected, zxid, what);
    if (isPredicted) this.#syncedZxid = acknowledgedZxid;
    demand(zxid >= this.#syncedZxid, 'a read after sync is current', () => {
      return `${what()}, synced up to ${formatZxid(this.#syncedZxid)}`;
    });
    const shown = history.shownAt(zxid);
    const version = shown[0] as ModelVersion;
    const { name } = this.session;
    const lives = version.sessions.has(name) || history.isLocalAt(version, name);
    demand(lives, 'a session that has ended is not served', what);
    if (read.kind === 'sync' && err === 0) {
      this.#syncedZxid = Math.max(this.#syncedZxid, acknowledgedZxid);
      this.#host.onSynced?.(this.name, sentMs);
    }
    const isAtLimit = this.session.isGreedy && boundErrors.has(err);
    if (isAtLimit && history.allowances.allow('greedy-read-refused')) return;
    if (read.kind === 'keeperFlags') {
      this.#speaksKeeper = true;
      return checkKeeperFlags(reply, this.#host.hasVoterWithoutKeeper === true, what);
    }
    const { caller } = this.session;
    const isOfMembers = read.kind === 'getData' && read.path === configPath && !isPredicted;
    const body = isOfMembers && err === 0 ? describeMembers(read, reply) : null;
    const fits = shown.find(({ tree }) => this.#mayShow(read, body, tree)) ?? version;
    const answer = answerRead(fits.tree, read, caller, this.watches, this.#speaksKeeper);
    if (this.#isReadOnly) {
      this.#host.counts.readOnlyReplies += 1;
      // After a crash, a member can have transactions that were never committed. The model does not
      // know them.
      if (version.zxid !== zxid && zxid % 2 ** 32 !== 0) {
        demand(history.allowances.allow('uncommitted-read'), 'a read shows committed data', what);
        this.#caughtUp = [];
        return;
      }
    }
    if (body !== null) {
      const [shownStat, modelStat] = [statIn(body), statIn(answer.body)];
      if (shownStat.mtime !== modelStat.mtime && history.allowances.allow('configuration-mtime'))
        shownStat.mtime = modelStat.mtime;
      // Each member lists the servers in its own order.
      const { data } = answer.body as { readonly data: string };
      if (isSameMembersText(data, body.data)) Object.assign(body, { data });
    }
    this.#demandAnswer(
      what,
      reply,
      answer.err,
      () => body ?? describeReply(read, reply),
      answer.body,
    );
    demand(
      isDeepEqual(this.#caughtUp, answer.events ?? []),
      'restored watches report missed changes',
      () => {
        return `${what()}: [${this.#caughtUp.join()}], expected [${answer.events?.join() ?? ''}]`;
      },
    );
    this.#caughtUp = [];
  }

  /**
   * Each reply matches the history at its zxid, which orders all operations. They are linearizable
   * if none comes before one that had ended when it began.
   */
  #checkLinearizable(expected: Expected, zxid: number, what: () => string): void {
    const { history, readZxid = 0 } = this.#host;
    const endedZxid = Math.max(expected.acknowledgedZxid, expected.readZxid);
    demand(zxid >= endedZxid, 'reads are linearizable', () => {
      return `${what()} was sent after a client had seen ${formatZxid(endedZxid)}`;
    });
    this.#host.onSynced?.(this.name, expected.sentMs);
    // The start of an epoch is no transaction, and other members may be at the one before it.
    let index = history.indexAt(zxid);
    while (index > 0 && history.at(index).zxid % 2 ** 32 === 0) index--;
    this.#host.readZxid = Math.max(readZxid, history.at(index).zxid);
  }

  /** Whether a reply with the configuration matches the members in this tree. */
  #mayShow(read: ModelRead, body: { readonly data: string } | null, tree: ModelTree): boolean {
    const node = tree.get(configPath);
    if (body !== null) return isSameMembersText(node?.data ?? '', body.data);
    if (read.kind !== 'setWatches' || !read.data.includes(configPath)) return true;
    const isChanged = (node?.mzxid ?? 0) > read.relativeZxid;
    return isChanged === this.#caughtUp.includes(`3 ${configPath}`);
  }

  #checkRefused(what: () => string, err: number): void {
    demand(err === ErrorCode.notReadOnly, 'there are no writes without a leader', () => {
      return `${what()} was answered ${err}`;
    });
  }

  #checkWrite({ xid, request, acknowledgedZxid, readZxid }: Expected, reply: Reply): void {
    const { zxid, err } = reply;
    const { session } = this;
    const write: ModelWrite = 'write' in request ? request.write : { kind: 'closeSession' };
    const what = (): string =>
      `${this.name} #${xid} ${JSON.stringify(write)} at ${formatZxid(zxid)}`;
    if (this.#isReadOnly && 'write' in request) return this.#checkRefused(what, err);
    this.#host.counts.writes += 1;
    const { history } = this.#host;
    // The end of a local session is not a transaction.
    if (write.kind === 'closeSession' && history.isLocalAt(history.last, session.name)) return;
    demand(zxid > session.seenZxid, 'a write is not seen before it happens', what);
    const endedZxid = Math.max(acknowledgedZxid, readZxid);
    demand(zxid > endedZxid, 'writes are linearizable', () => {
      return `${what()} was sent after ${formatZxid(endedZxid)} had been acknowledged or read`;
    });
    const version = history.of(zxid);
    demand(version !== undefined, 'acknowledged writes are committed', what);
    demand(
      version.session === session.name && version.header.cxid === xid,
      'a write is answered with its own transaction',
      () => {
        return `${what()}: that is #${version.header.cxid} of ${version.session}`;
      },
    );
    demand(!version.isOfMovedSession, 'a write of a session that has moved is not answered', what);
    this.#host.acknowledgedZxid = Math.max(this.#host.acknowledgedZxid, zxid);
    this.#demandAnswer(what, reply, version.err, () => describeReply(write, reply), version.body);
  }

  #demandAnswer(
    what: () => string,
    { err }: Reply,
    modelErr: number,
    describe: () => unknown,
    modelBody: unknown,
  ): void {
    demand(err === modelErr, 'replies match the history', () => {
      return `${what()}: error ${err}, the model says ${modelErr}`;
    });
    if (err !== 0) return;
    const body = describe();
    demand(isDeepEqual(body, modelBody ?? {}), 'replies match the history', () => {
      return `${what()}\n  ${JSON.stringify(body)}, the model says\n  ${JSON.stringify(modelBody)}`;
    });
  }

  #demandNoneDue(when: string): void {
    const { events, zxid } = this.#due;
    if (events.length === 0) return;
    throw new Violation(
      'no watch is lost',
      `${this.name} did not get ${events.join()} of ${formatZxid(zxid)} ${when}`,
    );
  }

  /** Fires watches for the next transactions, up to the first one that produces an event. */
  #fireUpTo(zxid: number): void {
    const { history } = this.#host;
    const until = history.indexAt(zxid);
    // Without a leader the tree does not change: it already had any transaction found committed
    // since.
    if (this.#isReadOnly) this.#fired = until;
    if (this.watches.isEmpty) {
      if (this.#due.events.length === 0 && until > this.#fired) this.#fired = until;
      return;
    }
    while (this.#due.events.length === 0 && this.#fired < until) {
      this.#fired += 1;
      const version = history.at(this.#fired);
      const { caller } = this.session;
      const events = version.changes.flatMap((change) => this.watches.fire(change, caller));
      if (events.length === 0) continue;
      this.#due = { zxid: version.zxid, isUnordered: version.isUnordered, events };
    }
  }
}

/** Passes on each frame that `bytes` complete. A frame is valid only during the call. */
export function forEachFrame(
  connection: string,
  decoder: FrameDecoder,
  bytes: Uint8Array,
  take: (frame: Uint8Array) => void,
): void {
  decoder.push(bytes, 0, bytes.length, {
    onFrame(within, start, end) {
      take(within.subarray(start, end));
      return true;
    },
    onBadLength(length) {
      throw new Violation('frames are whole', `${connection}: invalid frame length ${length}`);
    },
  });
}

function describeMembers(read: ModelRead, reply: Reply): { readonly data: string } {
  return describeReply(read, reply) as { readonly data: string };
}

function statIn(body: unknown): { mtime: number } {
  return (body as { stat: { mtime: number } }).stat;
}

/** Errors of a request that exceeds a limit. */
const boundErrors: ReadonlySet<number> = new Set<number>([
  ErrorCode.marshallingError,
  ErrorCode.systemError,
]);

/** The connection is no longer served; the outcome of the request is unknown. */
const lateErrors = new Set<number>([
  ErrorCode.sessionMoved,
  ErrorCode.sessionExpired,
  ErrorCode.connectionLoss,
]);
