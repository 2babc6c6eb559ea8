import {
  CreateFlag,
  checkPath,
  decodeUtf8,
  ErrorCode,
  hasSequentialFlag,
  noRoomCode,
  OpCode,
  Perms,
} from '@meerkat/protocol';
import { fixupAcl, openAcl } from '../../access/access.ts';
import { writeAclVector } from '../../access/acl-wire.ts';
import type { ChangeRecord } from '../../transactions/change-record.ts';
import { keeperZnodeAt } from '../../transactions/keeper-znodes.ts';
import type { WriteContext } from '../../transactions/replica-state.ts';
import { isNull, isTooDeep, lastSlash } from '../../transactions/request-path.ts';
import { continueHash } from '../../tree/memory/path-index.ts';
import { createCounterAfter, createCounterMax } from '../../tree/znodes/counters.ts';
import { isDigestedPath, prefixStateAt } from '../../tree/znodes/digest.ts';
import { containerOwner, isEphemeralOwner, ttlOwner } from '../../tree/znodes/ephemeral-type.ts';
import { CreateRequest } from './create-request.ts';
import {
  exceedsCapacity,
  exceedsEphemerals,
  exceedsQuota,
  isMalformedQuota,
} from './quota-check.ts';

/**
 * Prepares create, create2, createContainer and createTTL
 * (`PrepRequestProcessor.pRequest2TxnCreate`). The checks are in ZooKeeper's order, which
 * decides the error of a request with several faults.
 *
 * @param counterMin the minimum of a `raise` for the parent's create counter
 * @returns ok when the transaction is written, or the error
 * @throws JuteError when the request does not decode; nothing has changed then
 */
export function prepareCreate(context: WriteContext, type: OpCode, counterMin?: number): ErrorCode {
  const request = reused;
  request.read(context.reader, type);
  const { path, name } = request;
  if (isNull(path)) return ErrorCode.marshallingError;
  const modeError = checkMode(context, request);
  if (modeError !== ErrorCode.ok) return modeError;
  const { bytes } = context.reader;
  const slash = lastSlash(bytes, path.start, path.end);
  if (slash === -1 || isTooDeep(bytes, path.start, path.end)) return ErrorCode.badArguments;
  const aclError = fixAcl(context, request);
  if (aclError !== ErrorCode.ok) return aclError;
  const { outstanding, config } = context.state;
  const parentHash = outstanding.hashOf(bytes, path.start, slash);
  const parent = outstanding.find(bytes, path.start, slash, parentHash);
  if (parent === null) return ErrorCode.noNode;
  if (!context.state.permissions.isPermitted(parent.acl, Perms.create, context.authIds)) {
    return ErrorCode.noAuth;
  }
  request.setName(context.reader, parent.createCounter);
  if (checkPath(name.bytes, name.start, name.end) !== 0) return ErrorCode.badArguments;
  // If stored, it would reach servers that do not offer what it announces.
  if (config.keeperExtensions && keeperZnodeAt(name.bytes, name.start, name.end) !== null) {
    return ErrorCode.badArguments;
  }
  request.hash = continueHash(parentHash, name.bytes, name.start + slash - path.start, name.end);
  const existing = outstanding.find(name.bytes, name.start, name.end, request.hash);
  if (existing !== null || repeatsNumber(context, request, parent)) return ErrorCode.nodeExists;
  if (isEphemeralOwner(parent.ownerHi, parent.ownerLo, config)) {
    return ErrorCode.noChildrenForEphemerals;
  }
  const dataBytes = Math.max(0, request.dataLength);
  const dataEnd = request.dataStart + dataBytes;
  if (isMalformedQuota(name.bytes, name.start, name.end, bytes, dataEnd, request.dataLength)) {
    return ErrorCode.badArguments;
  }
  if (exceedsQuota(context.state, name.bytes, name.start, name.end, dataBytes, 1)) {
    return ErrorCode.quotaExceeded;
  }
  const nameBytes = name.end - name.start - (slash + 1 - path.start);
  const error = checkRulesAndRoom(context, request, nameBytes + dataBytes, parent.childCount);
  if (error !== ErrorCode.ok) return error;
  const isRaised = counterMin !== undefined && counterMin > parent.createCounter;
  const counter = isRaised ? counterMin : createCounterAfter(parent.createCounter);
  const recordStart = context.writer.length;
  writeTransaction(context, request, counter);
  recordChange(context, request, parent, counter, recordStart);
  return ErrorCode.ok;
}

/**
 * Whether a sequential create would get the last number of a full counter. ZooKeeper gives that
 * number again and again, so that two clients can hold one lock.
 */
function repeatsNumber(
  context: WriteContext,
  request: CreateRequest,
  parent: ChangeRecord,
): boolean {
  if (parent.createCounter !== createCounterMax || !hasSequentialFlag(request.flags)) return false;
  const path = decodeUtf8(context.reader.bytes, request.path.start, request.path.end);
  context.state.onWriteRefused(
    `the parent of ${JSON.stringify(path)} has used up its sequence numbers. Delete the parent, and create it again`,
  );
  return true;
}

/** Requests are prepared one after the other, so one object is enough. */
const reused = new CreateRequest();

/**
 * Checks flags and TTL (`CreateMode.fromFlag`, `validateCreateRequest`), and determines the owner
 * of the znode.
 */
function checkMode(context: WriteContext, request: CreateRequest): ErrorCode {
  const { flags, type } = request;
  if (flags < CreateFlag.persistent || flags > CreateFlag.persistentSequentialWithTtl) {
    return ErrorCode.badArguments;
  }
  const hasTtl = flags >= CreateFlag.persistentWithTtl;
  if (hasTtl && !context.state.config.extendedTypesEnabled) return ErrorCode.unimplemented;
  request.ownerHi = 0;
  request.ownerLo = 0;
  const isEphemeral = flags === CreateFlag.ephemeral || flags === CreateFlag.ephemeralSequential;
  if (type === OpCode.createTTL) {
    const owner = hasTtl ? ttlOwner(request.ttlHi, request.ttlLo) : null;
    if (owner === null) return ErrorCode.badArguments;
    request.ownerHi = owner.hi;
    request.ownerLo = owner.lo;
  } else if (hasTtl) {
    return ErrorCode.badArguments;
  } else if (type === OpCode.createContainer) {
    request.ownerHi = containerOwner.hi;
    request.ownerLo = containerOwner.lo;
  } else if (isEphemeral) {
    if (context.ephemeralError !== ErrorCode.ok) return context.ephemeralError;
    request.ownerHi = context.sessionHi;
    request.ownerLo = context.sessionLo;
    const session = context.state.sessions.get(context.sessionHi, context.sessionLo);
    if (session !== undefined) session.newestEphemeralZxid = context.zxid;
  }
  return ErrorCode.ok;
}

function checkRulesAndRoom(
  context: WriteContext,
  request: CreateRequest,
  bytes: number,
  siblingCount: number,
): ErrorCode {
  const { name, dataStart, dataLength, ownerHi, ownerLo } = request;
  const { rules, config, tree } = context.state;
  if (rules.covers(name.bytes, name.start, name.end)) {
    const data = context.reader.bytes.subarray(dataStart, dataStart + Math.max(0, dataLength));
    const error = rules.checkWrite(
      context.authIds,
      name.bytes.subarray(name.start, name.end),
      data,
    );
    if (error !== ErrorCode.ok) return error;
  }
  const unownedKind = request.type === OpCode.createContainer ? 'container' : 'persistent';
  const kind = isEphemeralOwner(ownerHi, ownerLo, config) ? 'ephemeral' : unownedKind;
  // Like ZooKeeper's quotas, this uses the applied state.
  const count = kind === 'ephemeral' ? tree.ephemerals.countOf(ownerHi, ownerLo) : siblingCount;
  const isFull =
    (kind === 'ephemeral' && exceedsEphemerals(context.state, count)) ||
    exceedsCapacity(context, kind, bytes, request.acl, 0, count);
  return isFull ? noRoomCode : ErrorCode.ok;
}

function fixAcl(context: WriteContext, request: CreateRequest): ErrorCode {
  request.acl = openAcl;
  if (request.requestedAcl === openAcl) return ErrorCode.ok;
  const { schemes, limits } = context.state;
  const { requestedAcl } = request;
  const fixed = fixupAcl(requestedAcl, context.authIds, schemes, limits);
  if (fixed.error === ErrorCode.ok) request.acl = fixed.acl;
  return fixed.error;
}

function writeTransaction(
  context: WriteContext,
  request: CreateRequest,
  parentCVersion: number,
): void {
  const { writer, reader } = context;
  const { type, name, dataStart, dataLength, ownerHi, ownerLo } = request;
  writer.writeInt(name.end - name.start);
  writer.writeView(name.view, name.start, name.end);
  writer.writeInt(dataLength);
  if (dataLength > 0) writer.writeView(reader.view, dataStart, dataStart + dataLength);
  writeAclVector(writer, request.acl);
  if (type === OpCode.createTTL) {
    writer.writeInt(parentCVersion);
    writer.writeLong(request.ttlHi, request.ttlLo);
  } else if (type === OpCode.createContainer) {
    writer.writeInt(parentCVersion);
  } else {
    writer.writeBoolean(ownerHi !== 0 || ownerLo !== 0);
    writer.writeInt(parentCVersion);
  }
}

function recordChange(
  context: WriteContext,
  request: CreateRequest,
  parent: ChangeRecord,
  counter: number,
  recordStart: number,
): void {
  const { name, dataLength } = request;
  const { outstanding } = context.state;
  const { zxid } = context;
  outstanding.beginChange(parent, zxid);
  parent.childCount++;
  if (counter > parent.createCounter) parent.pzxid = zxid;
  parent.createCounter = counter;
  outstanding.endChange(parent);
  const record = outstanding.create(name.bytes, name.start, name.end, zxid, request.hash);
  record.czxid = record.mzxid = record.pzxid = zxid;
  record.ctime = record.mtime = context.timeMs;
  record.version = record.createCounter = record.aversion = 0;
  record.ownerHi = request.ownerHi;
  record.ownerLo = request.ownerLo;
  record.childCount = 0;
  record.dataLength = dataLength;
  record.acl = request.acl;
  record.digested = isDigestedPath(name.bytes, name.start, name.end);
  if (outstanding.digestEnabled && record.digested) {
    record.prefixState = prefixStateAt(context.writer.view, recordStart);
  }
  outstanding.endChange(record);
  // A parent in the tree exists until this transaction is applied; see `prepareSetData`.
  context.known.node = parent.node;
  context.known.prefixState = record.prefixState ?? 0;
  context.known.hash = record.key;
}
