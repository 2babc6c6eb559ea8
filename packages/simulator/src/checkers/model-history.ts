import { moveXid } from '@meerkat/engine';
import {
  asZxid,
  ErrorCode,
  formatLong,
  formatZxid,
  JuteReader,
  noRoomCode,
  OpCode,
  readTxnHeader,
  type TxnHeader,
} from '@meerkat/protocol';
import { demand, textOf } from '@meerkat/world';
import { Allowances } from '../allowances/allowances.ts';
import { isSameMembersText } from '../model/model-members.ts';
import { withQuotas } from '../model/model-quotas.ts';
import { applyReconfig, configPath, configured } from '../model/model-reconfig.ts';
import {
  applyWrite,
  deleteUnused,
  intMax,
  isOfKeeper,
  type ModelCaller,
  type ModelChange,
  type ModelNode,
  type ModelOutcome,
  type ModelTree,
  type ModelWrite,
  newTree,
  refusedAnswer,
  statOf,
} from '../model/model-tree.ts';
import type { KnownTransaction } from './agreed-history.ts';
import type { Lateness } from './session-moves.ts';

/** The state after one committed transaction, worked out by the model. */
export interface ModelVersion {
  readonly zxid: number;
  readonly header: TxnHeader;
  /** The session of the transaction, formatted by `formatLong`. */
  readonly session: string;
  readonly tree: ModelTree;
  readonly changes: readonly ModelChange[];
  /** Whether the changes may be reported in any order: those of a closeSession. */
  readonly isUnordered: boolean;
  /** The error code of the write, from its error transaction. */
  readonly err: number;
  /**
   * Whether the write failed because its session had moved: its client must not be told that as the
   * outcome.
   */
  readonly isOfMovedSession: boolean;
  readonly body: unknown;
  /** Sessions alive after it. */
  readonly sessions: ReadonlySet<string>;
  /** The request that caused it; null when there was none. */
  readonly write: ModelWrite | null;
  /** When its client sent it; 0 if no client requested it. */
  readonly sentMs: number;
}

/** A write that a client has sent, whether or not it was answered. */
export interface SentWrite {
  readonly write: ModelWrite;
  readonly caller: ModelCaller;
  readonly sentMs: number;
  /** Whether it may be refused for exceeding a size or load limit. */
  readonly isGreedy: boolean;
  /** Whether it was sent to an observer that follows a follower. */
  readonly isBehindFollower: boolean;
  /** Whether its session may have moved from the member that it was sent to. */
  readonly mayHaveMoved: () => boolean;
  /** How far its client has reconnected before this commit (`SessionMoves.lateness`). */
  readonly lateness?: (zxid: number, movedZxid: number) => Lateness;
  /** The last committed transaction when the request was sent. */
  readonly afterZxid: number;
}

/**
 * Interprets the committed history. Each transaction is a client's request or the end of a session,
 * and the model of ZooKeeper's data determines its expected result. Owns the model's states and is
 * independent of members.
 */
export class ModelHistory {
  readonly allowances: Allowances;
  readonly #versions: ModelVersion[] = [];
  readonly #byZxid = new Map<number, ModelVersion>();
  readonly #sent = new Map<string, Map<number, SentWrite>>();
  readonly #ended = new Set<string>();
  /** Sessions that began as local ones, and the transactions that made sessions global. */
  readonly #local = new Set<string>();
  readonly #createdBy = new Map<string, number>();
  readonly #timeouts = new Map<string, number>();
  readonly #newestCxid = new Map<string, number>();
  readonly #newestMoves = new Map<string, number>();
  readonly #maxNeverUsedMs: number;
  /** Whether a leader may refuse any write while too many are uncommitted. */
  mayThrottle = false;
  /** Whether a leader may not know Keeper's writes. */
  mayLackKeeper = false;
  readonly #sequences = new Map<string, number>();

  /** @param maxNeverUsedMs how long containers wait for their first child; 0 for no limit */
  constructor(maxNeverUsedMs = 0, allowances: Allowances = new Allowances()) {
    this.allowances = allowances;
    this.#maxNeverUsedMs = maxNeverUsedMs;
    const header = {
      clientIdHi: 0,
      clientIdLo: 0,
      cxid: 0,
      zxid: 0,
      time: 0,
      type: OpCode.createSession,
    } as unknown as TxnHeader;
    const start: ModelVersion = {
      zxid: 0,
      header,
      session: '',
      tree: newTree(),
      changes: [],
      isUnordered: false,
      err: 0,
      isOfMovedSession: false,
      body: undefined,
      sessions: new Set(),
      write: null,
      sentMs: 0,
    };
    this.#versions.push(start);
    this.#byZxid.set(0, start);
  }

  get last(): ModelVersion {
    return this.#versions.at(-1) as ModelVersion;
  }

  /** The place in the history of the last transaction up to `zxid`. */
  indexAt(zxid: number): number {
    const versions = this.#versions;
    if (zxid >= this.last.zxid) return versions.length - 1;
    let low = 0;
    let high = versions.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((versions[middle] as ModelVersion).zxid <= zxid) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** The version at a place in the history. */
  at(index: number): ModelVersion {
    return this.#versions[index] as ModelVersion;
  }

  /** The version that a transaction made, undefined when it is not committed. */
  of(zxid: number): ModelVersion | undefined {
    return this.#byZxid.get(zxid);
  }

  /** The timeout that a session was created with, ms. */
  timeoutOf(session: string): number {
    return this.#timeouts.get(session) ?? 0;
  }

  /** Whether a session has ended. */
  hasEnded(session: string): boolean {
    return this.#ended.has(session);
  }

  /**
   * A member grants a session that no transaction has created.
   *
   * @throws Violation when it was granted before
   */
  noteLocal(session: string): void {
    const isNew = !this.#local.has(session) && !this.#createdBy.has(session);
    demand(isNew, 'a session id is used once', () => `${session} is given again, as a local one`);
    this.#local.add(session);
  }

  /**
   * Whether a session began as a local one, and no transaction up to `version` has made it global.
   */
  isLocalAt({ zxid }: ModelVersion, session: string): boolean {
    const created = this.#createdBy.get(session) ?? Number.POSITIVE_INFINITY;
    return this.#local.has(session) && zxid < created;
  }

  /** A client sends a write. */
  noteSent(session: string, cxid: number, sent: Omit<SentWrite, 'afterZxid'>): void {
    let ofSession = this.#sent.get(session);
    if (ofSession === undefined) {
      ofSession = new Map();
      this.#sent.set(session, ofSession);
    }
    ofSession.set(cxid, { afterZxid: this.last.zxid, ...sent });
  }

  /** A member has refused a write without a transaction, so none may follow. */
  noteRefused(session: string, cxid: number): void {
    this.#sent.get(session)?.delete(cxid);
  }

  /**
   * Activates a configuration at `zxid` without a transaction: the initial one, or one that starts
   * an epoch.
   */
  configure(zxid: number, text: string): void {
    const before = this.last;
    const tree = configured(before.tree, text, 0);
    this.#versions.push({ ...unchanged(before, before.header, ''), zxid, tree });
  }

  /** The configuration at `zxid`, if an epoch has begun with it after `sinceZxid`; else null. */
  unloggedConfig(sinceZxid: number, zxid: number): string | null {
    const shown = this.shownAt(zxid).at(-1) as ModelVersion;
    const text = (version: ModelVersion) => version.tree.get(configPath)?.data ?? null;
    const first = this.#versions.find((version) => text(version) === text(shown));
    return first !== undefined && first.zxid % 2 ** 32 === 0 && first.zxid > sinceZxid
      ? text(shown)
      : null;
  }

  /**
   * Returns the states that a member can show at `zxid`. A member that learns the configuration of
   * a new epoch is still at the end of the last one.
   */
  shownAt(zxid: number): readonly ModelVersion[] {
    const index = this.indexAt(zxid);
    const next = this.#versions[index + 1];
    const version = this.at(index);
    return next !== undefined && next.zxid % 2 ** 32 === 0 ? [version, next] : [version];
  }

  /**
   * A transaction is committed.
   *
   * @throws Violation when no client asked for it, or its result differs from the model's
   */
  append({ zxid, bytes }: KnownTransaction): void {
    const reader = new JuteReader(bytes);
    const header = readTxnHeader(reader);
    const session = formatLong(header.clientIdHi, header.clientIdLo);
    const before = this.last;
    const type = header.type as OpCode;
    let version: ModelVersion;
    if (type === OpCode.createSession) {
      version = this.#createSession(before, header, session);
      this.#timeouts.set(session, reader.readInt());
    } else if (type === OpCode.closeSession) version = this.#closeSession(before, header, session);
    else if (session === noSession) version = this.#byItself(before, header, reader);
    else version = this.#write(before, header, session, reader);
    const tree = version.tree === before.tree ? before.tree : withQuotas(version.tree);
    if (tree !== version.tree) version = { ...version, tree };
    this.#versions.push(version);
    this.#byZxid.set(zxid, version);
  }

  /** Appends the transaction that a standalone server is going to commit next. */
  predict(session: string, cxid: number, effects: Partial<ModelVersion>): void {
    const header = { ...this.last.header, zxid: asZxid(this.last.zxid + 1), cxid };
    const version = { ...unchanged(this.last, header, session), ...effects };
    this.#versions.push(version);
    this.#byZxid.set(version.zxid, version);
  }

  /** Forgets the predicted transactions after `zxid`, which a crash has lost. */
  truncate(zxid: number): void {
    for (const lost of this.#versions.splice(this.indexAt(zxid) + 1))
      this.#byZxid.delete(lost.zxid);
  }

  #createSession(before: ModelVersion, header: TxnHeader, session: string): ModelVersion {
    demand(!this.#ended.has(session), 'a session is created once', () => {
      return `${session} is created again by ${formatZxid(header.zxid)}`;
    });
    this.#createdBy.set(session, header.zxid);
    const sessions = new Set(before.sessions).add(session);
    return { ...unchanged(before, header, session), sessions };
  }

  #closeSession(before: ModelVersion, header: TxnHeader, session: string): ModelVersion {
    const caller = { session, digestId: '' };
    const end = { kind: 'closeSession' } as const;
    const { tree, changes } = applyWrite(before.tree, end, caller, header.zxid, header.time);
    const sessions = new Set(before.sessions);
    sessions.delete(session);
    this.#ended.add(session);
    return {
      ...unchanged(before, header, session),
      tree,
      changes,
      isUnordered: true,
      sessions,
      write: end,
    };
  }

  /** Applies a deletion of an unused container or TTL znode, which leaders do without a request. */
  #byItself(before: ModelVersion, header: TxnHeader, reader: JuteReader): ModelVersion {
    const { zxid, time, type } = header;
    // The znode has gained children or is already deleted.
    if (type === OpCode.error) return unchanged(before, header, noSession);
    demand(type === OpCode.deleteContainer, 'every transaction was asked for', () => {
      return `${formatZxid(zxid)} is of type ${type} without a session`;
    });
    const path = reader.readString();
    const outcome = deleteUnused(before.tree, path, zxid, time, this.#maxNeverUsedMs);
    demand(outcome !== null, 'a leader deletes only unused znodes', () => {
      const node = JSON.stringify(before.tree.get(path));
      return `${formatZxid(zxid)} deletes ${path} at ${time}, which was ${node}`;
    });
    return {
      ...unchanged(before, header, noSession),
      tree: outcome.tree,
      changes: outcome.changes,
    };
  }

  #write(
    before: ModelVersion,
    header: TxnHeader,
    session: string,
    reader: JuteReader,
  ): ModelVersion {
    const { zxid, cxid, time } = header;
    const sent = this.#sent.get(session)?.get(cxid);
    const isError = header.type === OpCode.error;
    const txnErr = isError ? reader.readInt() : 0;
    // A leader logs that a session has a new connection.
    if (cxid === moveXid && txnErr === ErrorCode.sessionMoved) {
      this.#newestMoves.set(session, zxid);
      return unchanged(before, header, session);
    }
    demand(sent !== undefined, 'every transaction was asked for', () => {
      return `${formatZxid(zxid)} is of type ${header.type} by ${session} #${cxid}, which sent no such write`;
    });
    const { write, caller, sentMs } = sent;
    if (
      isError &&
      write.kind === 'reconfig' &&
      reconfigRefusals.has(txnErr) &&
      this.allowances.allow('refused-reconfig')
    ) {
      this.#checkInProgress(txnErr, zxid, sent);
      return { ...unchanged(before, header, session), err: txnErr, write, sentMs };
    }
    if (refusals.has(txnErr))
      this.#checkRefusal(txnErr, before, sent, `${formatZxid(zxid)}, ${session} #${cxid}`);
    const wholeErr = header.type === OpCode.multi ? refusalOfMulti(reader) : txnErr;
    if (refusals.has(txnErr) || this.#mayRefuse(sent, wholeErr)) {
      const answer = isError ? { err: txnErr } : refusedAnswer(write, wholeErr);
      return { ...unchanged(before, header, session), ...answer, write, sentMs };
    }
    const what = (): string => `${formatZxid(zxid)}, ${session} #${cxid} ${JSON.stringify(write)}`;
    const mayWrite = before.sessions.has(session) || this.isLocalAt(before, session);
    demand(mayWrite, 'only living sessions write', () => {
      return `${what()}: ${this.#ended.has(session) ? 'it has ended' : 'it was never created'}`;
    });
    const outcome =
      write.kind === 'reconfig'
        ? applyReconfig(before.tree, write, caller, zxid, time)
        : applyWrite(before.tree, write, caller, zxid, time);
    // A write of Keeper is logged as a multi, whose errors are in its parts.
    const modelErr = isOfKeeper(write) ? 0 : outcome.err;
    // The follower forwards something that always fails in its place.
    const isRefusedByFollower = txnErr === ErrorCode.badArguments && modelErr !== txnErr;
    const isMoved = isRefusedByFollower && sent.isBehindFollower && sent.mayHaveMoved();
    if (isMoved && this.allowances.allow('moved-session-behind-follower')) {
      const failed = { err: txnErr, isOfMovedSession: true, write, sentMs };
      return { ...unchanged(before, header, session), ...failed };
    }
    const isReconfig = write.kind === 'reconfig' && !isError;
    demand(modelErr === txnErr, 'the result of a write follows from the previous state', () => {
      return `${what()} resulted in ${txnErr}, the model says ${modelErr}`;
    });
    if (!isError) {
      this.#checkOrder(session, cxid, what);
      this.#checkInTime(sent, session, zxid, what);
      this.#checkSequence(write, outcome.body, what);
    }
    const made = isReconfig ? withTextOf(reader, outcome, what) : outcome;
    return {
      ...unchanged(before, header, session),
      tree: made.tree,
      changes: made.changes,
      err: made.err,
      body: made.body,
      write,
      sentMs,
    };
  }

  #checkInTime(sent: SentWrite, session: string, zxid: number, what: () => string): void {
    const lateness = sent.lateness?.(zxid, this.#newestMoves.get(session) ?? 0) ?? 'in time';
    demand(
      lateness === 'in time' || (lateness !== 'too late' && this.allowances.allow(lateness)),
      'no write happens after its client has reconnected',
      what,
    );
  }

  /** Whether a leader may refuse a valid write: for its size, for the load, or as unknown. */
  #mayRefuse({ write, isGreedy }: SentWrite, txnErr: number): boolean {
    if (txnErr === noRoomCode) return this.mayThrottle && this.allowances.allow('throttled-write');
    if (txnErr !== ErrorCode.marshallingError) return false;
    const parts = write.kind === 'multi' ? write.parts : [write];
    if (isGreedy) return this.allowances.allow('greedy-write-refused');
    const isUnknown = this.mayLackKeeper && parts.some(isOfKeeper);
    return isUnknown && this.allowances.allow('keeper-write-beside-zookeeper');
  }

  /**
   * A session has moved only when its client has, and has expired only when a transaction has ended
   * it.
   */
  #checkRefusal(txnErr: number, before: ModelVersion, sent: SentWrite, what: string): void {
    const { session } = sent.caller;
    const hasMoved = txnErr !== ErrorCode.sessionMoved || sent.mayHaveMoved();
    demand(hasMoved, 'a session moves with its client', () => {
      return `${what} is refused, and no other member was asked to take the session`;
    });
    const hasEnded = txnErr !== ErrorCode.sessionExpired || !before.sessions.has(session);
    demand(hasEnded, 'only writes of ended sessions are refused as expired', () => what);
  }

  /**
   * Another reconfiguration is in flight when one of the same epoch was not committed as this one
   * was sent.
   */
  #checkInProgress(txnErr: number, zxid: number, { afterZxid, write }: SentWrite): void {
    if (txnErr !== ErrorCode.reconfigInProgress) return;
    const isSo = this.#versions.some((version) => {
      const isChange = version.write?.kind === 'reconfig' && version.err === 0;
      const isOfEpoch = Math.floor(version.zxid / 2 ** 32) === Math.floor(zxid / 2 ** 32);
      return isChange && isOfEpoch && version.zxid > afterZxid;
    });
    demand(isSo, 'a reconfiguration waits only for another one', () => {
      return `${formatZxid(zxid)} ${JSON.stringify(write)}`;
    });
  }

  #checkOrder(session: string, cxid: number, what: () => string): void {
    const newest = this.#newestCxid.get(session) ?? 0;
    demand(cxid > newest, "a session's writes happen once, in its order", () => {
      return `${what()} after its #${newest}`;
    });
    this.#newestCxid.set(session, cxid);
  }

  /** Sequence numbers only increase, even after deletions. The last one repeats (`limits.md`). */
  #checkSequence(write: ModelWrite, body: unknown, what: () => string): void {
    if (write.kind !== 'create' || !sequentialFlags.has(write.flags)) return;
    const { path } = body as { path: string };
    const parent = path.slice(0, path.lastIndexOf('/'));
    const number = Number(path.slice(-10));
    // A recreated parent restarts its counter. It has a new czxid, which the model compares.
    const key = `${parent} ${this.last.tree.get(parent === '' ? '/' : parent)?.czxid}`;
    const last = this.#sequences.get(key) ?? -1;
    demand(
      number > last || number === intMax,
      'sequence numbers grow',
      () => `${what()} got ${number} after ${last}`,
    );
    this.#sequences.set(key, number);
  }
}

function unchanged(before: ModelVersion, header: TxnHeader, session: string): ModelVersion {
  return {
    tree: before.tree,
    sessions: before.sessions,
    zxid: header.zxid,
    header,
    session,
    changes: [],
    isUnordered: false,
    err: 0,
    isOfMovedSession: false,
    body: undefined,
    write: null,
    sentMs: 0,
  };
}

/** Servers may list the members in any order; everything else must match the model. */
function withTextOf(reader: JuteReader, outcome: ModelOutcome, what: () => string): ModelOutcome {
  const path = reader.readString();
  const text = textOf(reader.readBuffer());
  const { data } = outcome.body as { data: string };
  const isSo = path === configPath && isSameMembersText(data, text);
  demand(isSo, 'the result of a reconfiguration follows from the previous configuration', () => {
    return `${what()} resulted in ${path}\n${text}\nthe model says\n${data}`;
  });
  const node = outcome.tree.get(configPath) as ModelNode;
  const tree = configured(outcome.tree, text, node.mtime);
  return { ...outcome, tree, body: { data: text, stat: statOf(tree, configPath) } };
}

/** Reconfiguration errors that depend on the leader's connected learners and pending proposals. */
const reconfigRefusals = new Set<number>([
  ErrorCode.newConfigNoQuorum,
  ErrorCode.reconfigInProgress,
]);

/** The session of transactions that the leader initiates. */
const noSession = '0x0';
const sequentialFlags = new Set<number>([2, 3, 6]);

/** Errors that say that the request came too late, not that it was wrong. */
const refusals = new Set<number>([ErrorCode.sessionMoved, ErrorCode.sessionExpired]);

/** Returns the error that every part of a multi's transaction has, or 0. The reader stays. */
function refusalOfMulti(reader: JuteReader): number {
  const { position } = reader;
  const errors = new Set<number>();
  for (let left = reader.readInt(); left > 0 && !errors.has(0); left--) {
    const isError = reader.readInt() === OpCode.error;
    reader.readInt();
    errors.add(isError ? reader.readInt() : 0);
  }
  reader.position = position;
  return errors.size === 1 ? Math.min(...errors) : 0;
}
