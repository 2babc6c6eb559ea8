/**
 * Refuses writes before they are proposed, when the client has no permission in the applied tree
 * (`enableEagerACLCheck`, `ZooKeeperServer.authWriteRequest`). Such a write costs no zxid. All
 * other errors are found when the transaction is prepared.
 */
import { ErrorCode, JuteError, type JuteReader, OpCode, Perms } from '@meerkat/protocol';
import { fixupAcl, openAcl } from '../../access/access.ts';
import { readAclVector } from '../../access/acl-wire.ts';
import { PathRange } from '../../base/path-range.ts';
import type { ClientConnection } from '../../connections/client-connection.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { findZnode, lastSlash, readPath } from '../../transactions/request-path.ts';
import { noNode } from '../../tree/tree.ts';

/**
 * Returns the error to answer at once; ok when the write has to be proposed. As in Java, a multi,
 * createContainer and createTTL are always proposed.
 *
 * @param reader positioned at the record, before and after the call
 */
export function eagerRefusal(
  state: ReplicaState,
  connection: ClientConnection,
  type: OpCode,
  reader: JuteReader,
): ErrorCode {
  const start = reader.position;
  try {
    switch (type) {
      case OpCode.create:
      case OpCode.create2:
        readPath(reader, path);
        reader.skipBuffer();
        return permissionError(state, connection, reader, Perms.create, true, true);
      case OpCode.delete:
        readPath(reader, path);
        return permissionError(state, connection, reader, Perms.delete, true, false);
      case OpCode.setData:
        readPath(reader, path);
        return permissionError(state, connection, reader, Perms.write, false, false);
      case OpCode.setACL:
        readPath(reader, path);
        return permissionError(state, connection, reader, Perms.admin, false, true);
      default:
        return ErrorCode.ok;
    }
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return ErrorCode.ok;
  } finally {
    reader.position = start;
  }
}

/**
 * @param ofParent whether the parent's ACL decides
 * @param hasAcl whether the request contains an ACL, at the position of `reader`
 */
function permissionError(
  state: ReplicaState,
  { authIds }: ClientConnection,
  reader: JuteReader,
  perms: number,
  ofParent: boolean,
  hasAcl: boolean,
): ErrorCode {
  const { bytes } = reader;
  const end = ofParent ? lastSlash(bytes, path.start, path.end) : path.end;
  if (end === -1) return ErrorCode.ok;
  const given = hasAcl ? readAclVector(reader) : openAcl;
  if (given !== openAcl) {
    const { error } = fixupAcl(given, authIds, state.schemes);
    if (error !== ErrorCode.ok) return error;
  }
  if (state.config.skipAcl) return ErrorCode.ok;
  const node = findZnode(state.tree, bytes, path.start, end);
  if (node === noNode) return ErrorCode.ok;
  const acl = state.tree.acls.get(state.tree.znodes.aclId(node));
  return state.permissions.isPermitted(acl, perms, authIds) ? ErrorCode.ok : ErrorCode.noAuth;
}

const path = new PathRange();
