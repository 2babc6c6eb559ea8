import { ErrorCode, isSpecialPath, Perms } from '@meerkat/protocol';
import type { ChangeRecord } from '../../transactions/change-record.ts';
import type { WriteContext } from '../../transactions/replica-state.ts';
import { isNull, lastSlash, readNullablePath, readPath } from '../../transactions/request-path.ts';
import { NodeKind, nodeKindOf, ttlMsOf } from '../../tree/znodes/ephemeral-type.ts';

/**
 * Prepares delete (`PrepRequestProcessor.pRequest2Txn`). The checks are in ZooKeeper's order,
 * which decides the error of a request with several faults.
 *
 * @throws JuteError when the request does not decode; nothing has changed then
 */
export function prepareDelete(context: WriteContext): ErrorCode {
  const { reader, state } = context;
  const path = readNullablePath(reader);
  const version = reader.readInt();
  if (isNull(path)) return ErrorCode.marshallingError;
  const bytes = reader.bytes;
  const slash = lastSlash(bytes, path.start, path.end);
  if (slash === -1 || isSpecialPath(bytes, path.start, path.end)) return ErrorCode.badArguments;
  const parent = state.outstanding.find(bytes, path.start, slash);
  if (parent === null) return ErrorCode.noNode;
  if (!state.permissions.isPermitted(parent.acl, Perms.delete, context.authIds)) {
    return ErrorCode.noAuth;
  }
  const record = state.outstanding.find(bytes, path.start, path.end);
  if (record === null) return ErrorCode.noNode;
  if (state.rules.forbids(context.authIds, bytes, path.start, path.end)) return ErrorCode.noAuth;
  if (belongsToOthers(context, record)) return ErrorCode.noAuth;
  if (version !== -1 && version !== record.version) return ErrorCode.badVersion;
  if (record.childCount > 0) return ErrorCode.notEmpty;
  writeDelete(context, bytes, path.start, path.end, parent, record);
  return ErrorCode.ok;
}

/**
 * Whether a znode is protected from a client that has DELETE on its parent. In ZooKeeper none is,
 * but all users of `meerkat init` have that permission on `/`, and on every open znode.
 */
export function belongsToOthers({ state, authIds }: WriteContext, { acl }: ChangeRecord): boolean {
  return state.config.access.isolatesUsers && state.permissions.isPrivate(acl, authIds);
}

/**
 * Prepares deleteContainer, the server's own request for a useless container or TTL znode. Checks
 * it again, including pending transactions: it may have got a child or a change, or been replaced.
 * Java checks the children only.
 */
export function prepareDeleteContainer(context: WriteContext): ErrorCode {
  const { reader, state } = context;
  const path = readPath(reader);
  const bytes = reader.bytes;
  const slash = lastSlash(bytes, path.start, path.end);
  if (slash === -1 || isSpecialPath(bytes, path.start, path.end)) return ErrorCode.badArguments;
  const record = state.outstanding.find(bytes, path.start, path.end);
  if (record === null) return ErrorCode.noNode;
  if (record.childCount > 0) return ErrorCode.notEmpty;
  if (!isUseless(record, context)) return ErrorCode.badVersion;
  const parent = state.outstanding.find(bytes, path.start, slash);
  if (parent === null) return ErrorCode.noNode;
  writeDelete(context, bytes, path.start, path.end, parent, record);
  return ErrorCode.ok;
}

/** Same rule as `ExpiringZnodes.findExpired`. */
function isUseless(record: ChangeRecord, { state: { config }, timeMs }: WriteContext): boolean {
  const { ownerHi, ownerLo, createCounter, mtime } = record;
  const kind = nodeKindOf(ownerHi, ownerLo, config);
  if (kind === NodeKind.ttl) {
    const ttlMs = ttlMsOf(ownerHi, ownerLo);
    return ttlMs !== 0 && timeMs - mtime > ttlMs;
  }
  if (kind !== NodeKind.container) return false;
  const { maxNeverUsedIntervalMs } = config.container;
  return (
    createCounter > 0 || (maxNeverUsedIntervalMs !== 0 && timeMs - mtime > maxNeverUsedIntervalMs)
  );
}

/** Writes the record of a deletion that was checked, and records its effect. */
export function writeDelete(
  context: WriteContext,
  bytes: Uint8Array,
  start: number,
  end: number,
  parent: ChangeRecord,
  record: ChangeRecord,
): void {
  context.writer.writeInt(end - start);
  context.writer.writeBytes(bytes, start, end);
  const { outstanding } = context.state;
  outstanding.beginChange(parent, context.zxid);
  parent.childCount--;
  parent.pzxid = Math.max(parent.pzxid, context.zxid);
  outstanding.endChange(parent);
  outstanding.beginChange(record, context.zxid);
  record.exists = false;
}
