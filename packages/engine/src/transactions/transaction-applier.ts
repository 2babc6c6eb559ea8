import {
  counterOf,
  ErrorCode,
  JuteError,
  JuteReader,
  JuteWriter,
  OpCode,
  type Zxid,
} from '@meerkat/protocol';
import { skipAclVector, skipOpenAcl } from '../access/acl-wire.ts';
import { moveXid } from '../sessions/session.ts';
import { DigestHistory, isNotedInHistory } from '../tree/digest-history.ts';
import { type KnownChange, ZnodeChange } from '../tree/tree.ts';
import { openAclId } from '../tree/znodes/acl-table.ts';
import { digestVersion } from '../tree/znodes/digest.ts';
import { containerOwner, ttlOwner } from '../tree/znodes/ephemeral-type.ts';
import { answerReceipt } from './keeper-receipt.ts';
import { writeErrorResult, writeMultiHeader } from './multi-reply.ts';
import type { ReplicaState } from './replica-state.ts';
import { readPath } from './request-path.ts';
import { digestBytes, hasPathList } from './transaction-bytes.ts';
import { type TransactionCode, unknownTransaction } from './transaction-codes.ts';
import { type EventSink, type PathSource, WatchTrigger } from './watch-trigger.ts';

/** The digest of the tree after a transaction, as its record has it. */
export interface LoggedDigest {
  zxid: number;
  hi: number;
  lo: number;
}

/**
 * Applies transactions to the tree, directly from the bytes of the log (`DataTree.processTxn`).
 * Used for requests of clients, for replays, and for transactions of a leader.
 *
 * Fires watches and writes the bodies of replies. A transaction that does not fit a fuzzy tree is
 * skipped, as in ZooKeeper.
 */
export class TransactionApplier {
  /** Number of transactions whose digest differed from the tree's. Should always be 0. */
  digestMismatches = 0;
  /** Number of transactions whose digest was compared, modulo 2^30. */
  digestComparisons = 0;
  /** Samples of the tree digest. */
  readonly digests: DigestHistory = new DigestHistory();
  /**
   * The first of the transactions whose digests have all differed from the tree's, up to the last
   * one; 0 when that one was equal. It also counts those that a fuzzy tree may be ahead of.
   */
  differingZxid = 0;
  /** The last digest that differed, and its transaction. */
  readonly differing: LoggedDigest = { zxid: 0, hi: 0, lo: 0 };
  /** The last transaction whose digest was equal to the tree's; -1 when none was since the load. */
  equalZxid = -1;
  #compareFromZxid = 0;
  /**
   * The tree may contain changes of transactions up to this zxid, because its snapshot was fuzzy.
   */
  #fuzzyUpToZxid = -1;
  readonly #state: ReplicaState;
  readonly #watches: WatchTrigger;
  readonly #reader = new JuteReader();
  readonly #scratch = new JuteWriter(256);
  /** The current operation, with the zxid and time of its transaction. */
  readonly #change = new ZnodeChange();
  // From the header of the current transaction.
  #sessionHi = 0;
  #sessionLo = 0;

  constructor(state: ReplicaState, events: EventSink) {
    this.#state = state;
    this.#watches = new WatchTrigger(state, events);
  }

  /**
   * Applies the transaction `bytes[start, end)`: header, record, digest.
   *
   * @param reply receives the body of the reply when the transaction succeeds; null when there is
   *   no client
   * @param known results of the preparation on this replica; null otherwise
   * @returns the result of the transaction
   * @throws JuteError when the bytes are no transaction
   */
  apply(
    bytes: Uint8Array,
    start: number,
    end: number,
    reply: JuteWriter | null,
    known: KnownChange | null = null,
  ): ErrorCode {
    const change = this.#change;
    change.bytes = bytes;
    change.known = known;
    const reader = this.#reader.reset(bytes, start, end);
    this.#sessionHi = reader.readInt();
    this.#sessionLo = reader.readInt();
    const xid = reader.readInt();
    const zxid = reader.readSafeLong() as Zxid;
    change.zxid = zxid;
    change.timeMs = reader.readSafeLong();
    const type = reader.readInt() as TransactionCode;
    const state = this.#state;
    const { digest } = state.tree;
    // A new leader begins its predictions from its tree.
    if (digest.hasCounterWrapped && counterOf(zxid) === 1) digest.hasCounterWrapped = false;
    this.#watches.beginTransaction();
    const error = this.#applyRecord(type, reply);
    if (xid === moveXid && error === ErrorCode.sessionMoved) this.#noteMove();
    // Set last: a snapshot that starts meanwhile must not be named after an incomplete transaction.
    if (zxid > state.lastProcessedZxid) state.lastProcessedZxid = zxid;
    if (state.config.digestEnabled && reader.remaining >= digestBytes) this.#compareDigest(zxid);
    if (isNotedInHistory(zxid) && zxid > this.#fuzzyUpToZxid) {
      this.digests.add(zxid, digest.hi, digest.lo);
    }
    return error;
  }

  /**
   * Starts the history of a loaded tree.
   *
   * @param fuzzyUpToZxid the last transaction that a fuzzy snapshot may contain in part; -1 when
   *   there is none, Infinity when it is unknown
   */
  startHistory(fuzzyUpToZxid: number): void {
    this.digests.clear();
    this.equalZxid = -1;
    this.differingZxid = 0;
    this.#fuzzyUpToZxid = fuzzyUpToZxid;
    // Transactions do not cause their original changes in a tree that is ahead of them.
    this.#state.recentChanges.startAfter(Math.max(fuzzyUpToZxid, this.#state.lastProcessedZxid));
  }

  /**
   * Compares digests from this transaction on. Before it, the tree may be ahead of the log, because
   * a fuzzy snapshot was loaded. Infinity when it is unknown how far.
   */
  compareDigestsFrom(zxid: number): void {
    this.#compareFromZxid = zxid;
    if (zxid <= this.#fuzzyUpToZxid) this.#state.recentChanges.startAfter(zxid - 1);
    this.#fuzzyUpToZxid = Math.min(this.#fuzzyUpToZxid, zxid - 1);
  }

  /**
   * Whether the tree may be ahead of the log by an unknown number of transactions. That is so after
   * a snapshot without a digest, like those of leaders.
   */
  get isFuzzy(): boolean {
    return this.#compareFromZxid === Number.POSITIVE_INFINITY;
  }

  /** Whether the tree differs from the last digest in its log, and is not just ahead of it. */
  get isContradicted(): boolean {
    return this.differingZxid !== 0 && !this.isFuzzy;
  }

  #noteMove(): void {
    const session = this.#state.sessions.get(this.#sessionHi, this.#sessionLo);
    if (session !== undefined) session.hasMoved = true;
  }

  #applyRecord(type: TransactionCode, reply: JuteWriter | null): ErrorCode {
    switch (type) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL:
        return this.#create(type, reply);
      case OpCode.delete:
      case OpCode.deleteContainer:
        return this.#readAndDelete();
      case OpCode.setData:
        return this.#setData(reply);
      case OpCode.reconfig:
        return this.#reconfig(reply);
      case OpCode.setACL:
        return this.#setAcl(reply);
      case OpCode.createSession:
        return this.#createSession();
      case OpCode.closeSession:
        return this.#closeSession();
      case OpCode.error:
        return this.#reader.readInt() as ErrorCode;
      case OpCode.check:
        readPath(this.#reader, this.#change.path);
        this.#reader.readInt();
        return ErrorCode.ok;
      case OpCode.multi:
        return this.#multi(reply);
      default:
        throw unknownTransaction(type);
    }
  }

  #create(type: OpCode, reply: JuteWriter | null): ErrorCode {
    const { tree } = this.#state;
    const change = this.#readCreate(type);
    const error = tree.createNode(change);
    if (error !== ErrorCode.ok) return error;
    this.#watches.created(tree.changedNode, change);
    if (reply !== null) {
      const { start, end } = change.path;
      reply.writeInt(end - start);
      reply.writeView(this.#reader.view, start, end);
      if (type !== OpCode.create) tree.encoder.writeStat(reply, tree.changedNode);
    }
    return ErrorCode.ok;
  }

  #readCreate(type: OpCode): ZnodeChange {
    const reader = this.#reader;
    const change = this.#change;
    readPath(reader, change.path);
    change.readData(reader);
    change.aclId = this.#readAclId();
    if (type === OpCode.createContainer || type === OpCode.createTTL) {
      change.parentCVersion = reader.readInt();
      const owner =
        type === OpCode.createTTL ? ttlOwner(reader.readInt(), reader.readInt()) : containerOwner;
      if (owner === null) throw new JuteError('The TTL of a createTTL is out of range');
      change.ownerHi = owner.hi;
      change.ownerLo = owner.lo;
      return change;
    }
    const isEphemeral = reader.readBoolean();
    change.ownerHi = isEphemeral ? this.#sessionHi : 0;
    change.ownerLo = isEphemeral ? this.#sessionLo : 0;
    // A CreateTxnV0, from before 3.4, ends here.
    change.parentCVersion = reader.remaining >= 4 ? reader.readInt() : -1;
    return change;
  }

  #readAclId(): number {
    const reader = this.#reader;
    if (skipOpenAcl(reader)) return openAclId;
    const start = reader.position;
    skipAclVector(reader);
    return this.#state.tree.acls.fromWire(reader.bytes, start, reader.position);
  }

  #readAndDelete(): ErrorCode {
    const { start, end } = readPath(this.#reader, this.#change.path);
    return this.#delete(this.#reader, start, end);
  }

  #delete(source: PathSource, start: number, end: number): ErrorCode {
    const path = source.bytes;
    const { zxid } = this.#change;
    this.#watches.beforeDeletion(source, start, end, zxid);
    const error = this.#state.tree.deleteNode(path, start, end, zxid);
    if (error === ErrorCode.ok) this.#watches.deleted(path, start, end, zxid);
    return error;
  }

  /** The reply is that of a getData. */
  #reconfig(reply: JuteWriter | null): ErrorCode {
    const reader = this.#reader;
    const before = reader.position;
    reader.skipBuffer();
    reply?.writeBuffer(reader.readBuffer());
    reader.position = before;
    return this.#setData(reply);
  }

  #setData(reply: JuteWriter | null): ErrorCode {
    const { tree } = this.#state;
    const change = this.#change;
    readPath(this.#reader, change.path);
    change.readData(this.#reader);
    change.version = this.#reader.readInt();
    const error = tree.setData(change);
    if (error !== ErrorCode.ok) return error;
    this.#watches.dataChanged(tree.changedNode, change);
    if (reply !== null) tree.encoder.writeStat(reply, tree.changedNode);
    return ErrorCode.ok;
  }

  #setAcl(reply: JuteWriter | null): ErrorCode {
    const { tree } = this.#state;
    const change = this.#change;
    readPath(this.#reader, change.path);
    change.aclId = this.#readAclId();
    change.version = this.#reader.readInt();
    change.view = this.#reader.view;
    this.#watches.beforeAclChange(change);
    const error = tree.setAcl(change);
    if (error !== ErrorCode.ok) return error;
    this.#watches.aclChanged(tree.changedNode, change);
    if (reply !== null) tree.encoder.writeStat(reply, tree.changedNode);
    return ErrorCode.ok;
  }

  #createSession(): ErrorCode {
    const { sessions } = this.#state;
    const session = sessions.restore(this.#sessionHi, this.#sessionLo, this.#reader.readInt());
    // An upgraded session has begun earlier.
    session.startZxid ??= this.#change.zxid;
    return ErrorCode.ok;
  }

  /** Closes a session: deletes the listed znodes, then all others that it owns. */
  #closeSession(): ErrorCode {
    const { tree, sessions } = this.#state;
    if (hasPathList(this.#reader)) this.#deleteListed();
    const owned = tree.ephemerals.of(this.#sessionHi, this.#sessionLo);
    for (const node of owned) {
      // In a replay over a fuzzy snapshot, it can have been deleted with an ephemeral parent.
      if (!tree.znodes.isLive(node)) continue;
      const path = this.#scratch.clear();
      tree.encoder.writePath(path, node);
      this.#deleteEphemeral(path, 4, path.length);
    }
    // The session has no ephemeral znodes left, but the tree keeps an entry for each session that
    // had one.
    tree.killSession(this.#sessionHi, this.#sessionLo, this.#change.zxid);
    sessions.remove(this.#sessionHi, this.#sessionLo);
    return ErrorCode.ok;
  }

  #deleteListed(): void {
    const count = this.#reader.readVectorCount(4);
    const { path } = this.#change;
    for (let i = 0; i < count; i++) {
      readPath(this.#reader, path);
      this.#deleteEphemeral(this.#reader, path.start, path.end);
    }
  }

  #deleteEphemeral(source: PathSource, start: number, end: number): void {
    if (this.#delete(source, start, end) !== ErrorCode.ok) return;
    const { bytes } = source;
    const { audit } = this.#state;
    const { zxid } = this.#change;
    audit?.onEphemeralDeleted(this.#sessionHi, this.#sessionLo, zxid, bytes.subarray(start, end));
  }

  /** Applies all operations at one zxid. When one has failed, only the results are written. */
  #multi(reply: JuteWriter | null): ErrorCode {
    const reader = this.#reader;
    const count = reader.readVectorCount(8);
    const first = reader.position;
    let failed = false;
    for (let i = 0; i < count; i++) {
      failed = reader.readInt() === OpCode.error || failed;
      reader.skipBuffer();
    }
    reader.position = first;
    let passedError = false;
    // Number of parts that the last receipt has answered for.
    let answered = 0;
    for (let i = 0; i < count; i++) {
      const type = reader.readInt() as TransactionCode;
      const length = Math.max(0, reader.readInt());
      const next = reader.position + length;
      passedError ||= type === OpCode.error;
      if (answered > 0) {
        answered--;
        this.#applySubTransaction(type, next, null);
      } else if (!failed) {
        answered = this.#applySubTransaction(type, next, reply);
      } else if (reply !== null) {
        const untouched = passedError ? ErrorCode.runtimeInconsistency : ErrorCode.ok;
        writeErrorResult(
          reply,
          type === OpCode.error ? (reader.readInt() as ErrorCode) : untouched,
        );
      }
      reader.position = next;
    }
    if (reply !== null) writeMultiHeader(reply, -1, true, -1);
    return ErrorCode.ok;
  }

  /** @returns the number of following parts that have no result of their own */
  #applySubTransaction(type: TransactionCode, end: number, reply: JuteWriter | null): number {
    const reader = this.#reader;
    const outerEnd = reader.end;
    reader.end = end;
    const start = reply?.length ?? 0;
    if (reply !== null) writeMultiHeader(reply, resultType(type), false, 0);
    const error = this.#applyRecord(type, reply);
    if (reply !== null && error !== ErrorCode.ok) {
      reply.length = start;
      writeErrorResult(reply, error);
    }
    const mayBeReceipt = type === OpCode.check && reply !== null;
    const answered = mayBeReceipt ? answerReceipt(reader, reply, start) : 0;
    reader.end = outerEnd;
    return answered;
  }

  #compareDigest(zxid: Zxid): void {
    const reader = this.#reader;
    const { tree } = this.#state;
    const version = reader.readInt();
    const hi = reader.readInt();
    const lo = reader.readInt();
    if (version !== digestVersion) return;
    const isEqual = hi === tree.digest.hi && lo === tree.digest.lo;
    if (!isEqual && tree.digest.hasCounterWrapped) {
      // This digest proves nothing, and neither do earlier ones that a fuzzy tree was ahead of.
      if (this.differing.zxid < this.#compareFromZxid) this.differingZxid = 0;
      return;
    }
    const isCounted = zxid >= this.#compareFromZxid;
    if (isCounted) this.digestComparisons = (this.digestComparisons + 1) & 0x3fffffff;
    if (isEqual) {
      tree.digest.hasCounterWrapped = false;
      this.equalZxid = zxid;
      this.differingZxid = 0;
      return;
    }
    if (isCounted) this.digestMismatches++;
    this.differingZxid ||= zxid;
    this.differing.zxid = zxid;
    this.differing.hi = hi;
    this.differing.lo = lo;
  }
}

/**
 * The operation code in a multi's result: every create with a Stat is a create2 (`OpResult.java`).
 */
function resultType(type: OpCode): number {
  if (type === OpCode.createContainer || type === OpCode.createTTL) return OpCode.create2;
  return type === OpCode.deleteContainer ? OpCode.delete : type;
}
