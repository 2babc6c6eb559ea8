import {
  CreateFlag,
  changeTagBytesAt,
  ErrorCode,
  expectationSizes,
  findExpectations,
  isInvalidExpectation,
  isKeeperWrite,
  JuteError,
  type JuteReader,
  type JuteWriter,
  meetsExpectation,
  OpCode,
  raiseType,
  readRaiseHeader,
  skipKeeperFields,
  skipRaiseHeader,
} from '@meerkat/protocol';
import { readAclVector } from '../../access/acl-wire.ts';
import type { ChangeRecord } from '../../transactions/change-record.ts';
import type { WriteContext } from '../../transactions/replica-state.ts';
import { isNull, lastSlash, readNullablePath } from '../../transactions/request-path.ts';
import type { TransactionCode } from '../../transactions/transaction-codes.ts';
import { prepareCreate } from './prepare-create.ts';
import { prepareDelete } from './prepare-delete.ts';
import { KeeperOperations } from './prepare-keeper.ts';
import { prepareCheck, prepareSetAcl, prepareSetData } from './prepare-set.ts';

/**
 * Prepares multi: several operations that take effect at one zxid, or not at all
 * (`PrepRequestProcessor`, case multi).
 *
 * A failed multi is a transaction, too, of error codes only: ok before the operation that failed,
 * then its error, then RUNTIMEINCONSISTENCY, and applying it changes nothing. A malformed operation
 * fails the whole multi. The caller calls `begin` and `commit` of `outstanding`.
 *
 * @returns ok; another code is the result of the whole multi
 * @throws JuteError when the request does not decode, or mixes reads and writes
 */
export function prepareMulti(context: WriteContext): ErrorCode {
  const { reader, writer, state } = context;
  const hasKeeper = state.config.keeperExtensions;
  const start = reader.position;
  const count = skipOperations(reader, state.limits.multiOperationsMax, hasKeeper);
  const expectationsAt = findExpectations(reader, reader.position, count);
  const tagAt =
    expectationsAt === -1 ? reader.position : expectationsAt + count * expectationSizes.entryBytes;
  let tagBytes = changeTagBytesAt(reader, tagAt);
  reader.position = start;
  const countAt = writer.reserve(4);
  let keeper: KeeperOperations | null = null;
  // The caller refuses a transaction that is too long.
  for (let i = 0; i < count && writer.length <= context.lengthMax; i++) {
    const named = reader.readInt();
    reader.position += headerRestBytes;
    const raise = named === raiseType ? readRaiseHeader(reader) : null;
    const before = reader.position;
    const type = skipOperation(reader, (raise?.type ?? named) as OpCode, hasKeeper);
    const after = reader.position;
    reader.position = before;
    state.outstanding.beginOperation();
    const partAt = writer.length;
    let error: ErrorCode;
    if (isKeeperWrite(type)) {
      keeper ??= new KeeperOperations(context);
      error = raise === null ? keeper.prepare(type, after) : ErrorCode.badArguments;
    } else if (expectationsAt === -1) {
      error = preparePart(context, type as TransactionCode, raise?.minimum);
    } else {
      const at = expectationsAt + i * expectationSizes.entryBytes;
      error = prepareExpected(context, type as TransactionCode, at, raise?.minimum);
    }
    if (error !== ErrorCode.ok) {
      state.outstanding.rollBack();
      keeper?.removal.onFailed();
      if (error === ErrorCode.marshallingError) return error;
      writer.length = countAt;
      writeFailure(writer, count, error, i);
      return ErrorCode.ok;
    }
    // The bytes behind a check are a receipt for Keeper's clients.
    if (tagBytes > 0 && type !== OpCode.check && !isKeeperWrite(type)) {
      writer.writeView(reader.view, tagAt, tagAt + tagBytes);
      writer.view.setInt32(partAt + 4, writer.length - partAt - 8);
      tagBytes = 0;
    }
    reader.position = after;
  }
  if (writer.length > context.lengthMax) keeper?.removal.onFailed();
  writer.view.setInt32(countAt, count + (keeper?.changeCount ?? 0));
  return ErrorCode.ok;
}

/**
 * Prepares an operation with the expectation at an offset of the request. Its own errors come
 * first, so that only a client that may write learns whether the znode fits.
 */
function prepareExpected(
  context: WriteContext,
  type: TransactionCode,
  at: number,
  minimum?: number,
): ErrorCode {
  const { view } = context.reader;
  if (isInvalidExpectation(view, at)) return ErrorCode.badArguments;
  const target = findTarget(context, type);
  const isMet = target === null || meetsExpectation(view, at, target);
  const error = preparePart(context, type, minimum);
  return error === ErrorCode.ok && !isMet ? ErrorCode.badVersion : error;
}

/**
 * Returns the znode of the operation at the reader, which stays there; for a create, its parent.
 */
function findTarget({ reader, state }: WriteContext, type: TransactionCode): ChangeRecord | null {
  const { bytes, position } = reader;
  const path = readNullablePath(reader);
  reader.position = position;
  const isCreate = type !== OpCode.delete && type !== OpCode.setData && type !== OpCode.check;
  const end = isCreate ? lastSlash(bytes, path.start, path.end) : path.end;
  return isNull(path) || end === -1 ? null : state.outstanding.find(bytes, path.start, end);
}

/** @param minimum that of a `raise`; undefined for a plain operation */
function preparePart(context: WriteContext, type: TransactionCode, minimum?: number): ErrorCode {
  const { writer } = context;
  writer.writeInt(type);
  const lengthAt = writer.reserve(4);
  const error =
    minimum === undefined ? prepareOperation(context, type) : prepareRaise(context, type, minimum);
  writer.view.setInt32(lengthAt, writer.length - lengthAt - 4);
  return error;
}

/** Prepares an operation that changes the tree: one of a multi, or a request of its own. */
export function prepareOperation(context: WriteContext, code: TransactionCode): ErrorCode {
  switch (code) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return prepareCreate(context, code);
    case OpCode.delete:
      return prepareDelete(context);
    case OpCode.setData:
      return prepareSetData(context);
    case OpCode.setACL:
      return prepareSetAcl(context);
    case OpCode.check:
      return prepareCheck(context);
    case OpCode.multi:
    case OpCode.reconfig:
    case OpCode.createSession:
    case OpCode.closeSession:
    case OpCode.deleteContainer:
    case OpCode.error:
      return ErrorCode.unimplemented;
    default:
      // A code that a learner forwards and this version does not know. A known one without a case
      // does not compile.
      code satisfies never;
      return ErrorCode.unimplemented;
  }
}

/**
 * Prepares a create or setData with a minimum for the number in its transaction. No number is
 * lowered. One request could use up the sequence numbers of a parent, so only a superuser may raise
 * those of a znode that this transaction has not created.
 */
function prepareRaise(context: WriteContext, code: TransactionCode, minimum: number): ErrorCode {
  const isOwn = findTarget(context, code)?.czxid === context.zxid;
  if (!isOwn && !context.state.permissions.isUnrestricted(context.authIds)) return ErrorCode.noAuth;
  if (minimum < 0 || code === OpCode.delete || code === OpCode.check) return ErrorCode.badArguments;
  if (code === OpCode.setData) return prepareSetData(context, minimum);
  return prepareCreate(context, code, minimum);
}

type CreateCode =
  | typeof OpCode.create
  | typeof OpCode.create2
  | typeof OpCode.createContainer
  | typeof OpCode.createTTL;

/** `done` and `err` of a MultiHeader, after its type. */
const headerRestBytes = 5;

/**
 * Writes the transaction of a failed multi: a vector of `count` errors, of 12 bytes each.
 *
 * @param failedIndex null if the multi is refused as a whole. Then each operation has the error.
 */
export function writeFailure(
  writer: JuteWriter,
  count: number,
  error: ErrorCode,
  failedIndex: number | null,
): void {
  writer.writeInt(count);
  for (let i = 0; i < count; i++) {
    writer.writeInt(OpCode.error);
    writer.writeInt(4);
    if (failedIndex === null || i === failedIndex) writer.writeInt(error);
    else writer.writeInt(i < failedIndex ? ErrorCode.ok : ErrorCode.runtimeInconsistency);
  }
}

/**
 * Reads the whole record first, so that no operation fails to decode half-way. Returns their
 * number.
 */
function skipOperations(reader: JuteReader, countMax: number, hasKeeper: boolean): number {
  let count = 0;
  for (;;) {
    const type = reader.readInt() as OpCode;
    const done = reader.readBoolean();
    reader.readInt();
    if (done) break;
    skipOperation(reader, skipRaiseHeader(reader, type), hasKeeper);
    count++;
    if (count > countMax) throw new JuteError(`A multi has more than ${countMax} operations`);
  }
  return count;
}

/**
 * Skips one operation.
 *
 * @param hasKeeper whether Keeper's writes are allowed
 * @returns its operation code. Unlike in a request of its own, the flags of a create decide it
 *   (`Op.Create.getOpcode`)
 */
export function skipOperation(reader: JuteReader, type: OpCode, hasKeeper: boolean): OpCode {
  reader.readString();
  if (hasKeeper && isKeeperWrite(type)) {
    if (!skipKeeperFields(reader, type)) skipCreate(reader, OpCode.create);
    return type;
  }
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return skipCreate(reader, type);
    case OpCode.delete:
    case OpCode.check:
      reader.readInt();
      return type;
    case OpCode.setData:
      reader.skipBuffer();
      reader.readInt();
      return type;
    default:
      throw new JuteError(`A multi contains operation code ${type}`);
  }
}

function skipCreate(reader: JuteReader, type: CreateCode): CreateCode {
  reader.skipBuffer();
  readAclVector(reader);
  const flags = reader.readInt();
  if (type === OpCode.createTTL) {
    reader.position += ttlBytes(reader);
    if (flags === CreateFlag.container) return OpCode.createContainer;
    return flags >= CreateFlag.persistentWithTtl ? OpCode.createTTL : OpCode.create;
  }
  // Flags with a TTL need a createTTL.
  if (flags < CreateFlag.persistent || flags > CreateFlag.container) {
    throw new JuteError(`A multi contains a create with flags ${flags}`);
  }
  return flags === CreateFlag.container ? OpCode.createContainer : type;
}

function ttlBytes(reader: JuteReader): number {
  if (reader.remaining < 8) throw new JuteError('The request ends before its TTL');
  return 8;
}
