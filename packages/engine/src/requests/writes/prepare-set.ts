import {
  type Acl,
  checkPath,
  ErrorCode,
  findExpectations,
  meetsExpectation,
  noRoomCode,
  Perms,
} from '@meerkat/protocol';
import { fixupAcl, openAcl } from '../../access/access.ts';
import { readAclVector, writeAclVector } from '../../access/acl-wire.ts';
import type { WriteContext } from '../../transactions/replica-state.ts';
import { isNull, lastSlash, readNullablePath } from '../../transactions/request-path.ts';
import { versionAfter } from '../../tree/znodes/counters.ts';
import { prefixStateAt } from '../../tree/znodes/digest.ts';
import { exceedsCapacity, exceedsQuota, isMalformedQuota } from './quota-check.ts';

/**
 * Prepares setData (`PrepRequestProcessor.pRequest2Txn`).
 *
 * @param versionMin the minimum of a `raise` for the new version. That needs no WRITE: the client
 * is   a superuser, or has just created the znode, and could have given it any data
 * @throws JuteError when the request does not decode; nothing has changed then
 */
export function prepareSetData(context: WriteContext, versionMin?: number): ErrorCode {
  const { reader, writer, state } = context;
  const requestStart = reader.position;
  const path = readNullablePath(reader);
  const dataLength = reader.skipBuffer();
  const dataEnd = reader.position;
  const version = reader.readInt();
  const bytes = reader.bytes;
  const { start, end } = path;
  if (start === end) return ErrorCode.badArguments;
  const record = state.outstanding.find(bytes, start, end);
  // The path of an existing znode was checked when it was created.
  if (record === null) {
    return checkPath(bytes, start, end) === 0 ? ErrorCode.noNode : ErrorCode.badArguments;
  }
  const needsWrite = versionMin === undefined;
  if (needsWrite && !state.permissions.isPermitted(record.acl, Perms.write, context.authIds)) {
    return ErrorCode.noAuth;
  }
  if (isMalformedQuota(bytes, start, end, bytes, dataEnd, dataLength))
    return ErrorCode.badArguments;
  const growth = Math.max(0, dataLength) - Math.max(0, record.dataLength);
  if (exceedsQuota(state, bytes, start, end, growth, 0)) return ErrorCode.quotaExceeded;
  if (version !== -1 && version !== record.version) return ErrorCode.badVersion;
  if (state.rules.covers(bytes, start, end)) {
    const data = bytes.subarray(dataEnd - Math.max(0, dataLength), dataEnd);
    const error = state.rules.checkWrite(context.authIds, bytes.subarray(start, end), data);
    if (error !== ErrorCode.ok) return error;
  }
  if (growth > 0) {
    const newBytes = end - lastSlash(bytes, start, end) - 1 + dataLength;
    if (exceedsCapacity(context, 'change', newBytes, null, newBytes - growth)) return noRoomCode;
  }
  const isRaised = versionMin !== undefined && versionMin > record.version;
  const nextVersion = isRaised ? versionMin : versionAfter(record.version);
  // The transaction begins like the request.
  writer.writeView(reader.view, requestStart, dataEnd);
  writer.writeInt(nextVersion);
  state.outstanding.beginChange(record, context.zxid);
  record.version = nextVersion;
  record.mtime = context.timeMs;
  record.mzxid = context.zxid;
  record.dataLength = dataLength;
  if (state.outstanding.digestEnabled && record.digested) {
    record.prefixState = prefixStateAt(reader.view, requestStart);
  }
  state.outstanding.endChange(record);
  // A znode of the tree with a record exists until this transaction is applied: if a pending
  // transaction deleted it, it would have no record.
  context.known.node = record.node;
  context.known.prefixState = record.prefixState ?? 0;
  return ErrorCode.ok;
}

/**
 * Prepares setACL. It checks and increments the version of the ACL only.
 * @throws JuteError
 */
export function prepareSetAcl(context: WriteContext): ErrorCode {
  const { reader, writer, state } = context;
  const path = readNullablePath(reader);
  const requestedAcl = readAclVector(reader);
  const version = reader.readInt();
  const expectationAt = findExpectations(reader, reader.position, 1);
  const bytes = reader.bytes;
  const { start, end } = path;
  if (isNull(path) || checkPath(bytes, start, end) !== 0) return ErrorCode.badArguments;
  let acl: readonly Acl[] = openAcl;
  if (requestedAcl !== openAcl) {
    const { schemes, limits } = state;
    const fixed = fixupAcl(requestedAcl, context.authIds, schemes, limits);
    if (fixed.error !== ErrorCode.ok) return fixed.error;
    acl = fixed.acl;
  }
  const record = state.outstanding.find(bytes, start, end);
  if (record === null) return ErrorCode.noNode;
  if (!state.permissions.isPermitted(record.acl, Perms.admin, context.authIds)) {
    return ErrorCode.noAuth;
  }
  if (state.rules.forbids(context.authIds, bytes, start, end)) return ErrorCode.noAuth;
  if (version !== -1 && version !== record.aversion) return ErrorCode.badVersion;
  if (expectationAt !== -1 && !meetsExpectation(reader.view, expectationAt, record))
    return ErrorCode.badVersion;
  if (exceedsCapacity(context, 'change', 0, acl, 0)) return noRoomCode;
  const nextVersion = versionAfter(record.aversion);
  writer.writeInt(end - start);
  writer.writeBytes(bytes, start, end);
  writeAclVector(writer, acl);
  writer.writeInt(nextVersion);
  state.outstanding.beginChange(record, context.zxid);
  record.aversion = nextVersion;
  record.acl = acl;
  state.outstanding.endChange(record);
  return ErrorCode.ok;
}

/**
 * Prepares check, which exists within a multi only. Its transaction contains the version that the
 * znode would get.
 * @throws JuteError
 */
export function prepareCheck(context: WriteContext): ErrorCode {
  const { reader, writer, state } = context;
  const path = readNullablePath(reader);
  const version = reader.readInt();
  const bytes = reader.bytes;
  const { start, end } = path;
  if (isNull(path) || checkPath(bytes, start, end) !== 0) return ErrorCode.badArguments;
  const record = state.outstanding.find(bytes, start, end);
  if (record === null) return ErrorCode.noNode;
  if (!state.permissions.isPermitted(record.acl, Perms.read, context.authIds)) {
    return ErrorCode.noAuth;
  }
  if (version !== -1 && version !== record.version) return ErrorCode.badVersion;
  writer.writeInt(end - start);
  writer.writeBytes(bytes, start, end);
  writer.writeInt(versionAfter(record.version));
  return ErrorCode.ok;
}
