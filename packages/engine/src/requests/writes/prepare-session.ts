import { decodeUtf8, ErrorCode, utf8 } from '@meerkat/protocol';
import type { ChangeRecord } from '../../transactions/change-record.ts';
import { type PathSource, writePaths } from '../../transactions/closing-paths.ts';
import type { WriteContext } from '../../transactions/replica-state.ts';
import type { NodeId } from '../../tree/tree.ts';

/**
 * Prepares createSession and closeSession (`PrepRequestProcessor.pRequest2Txn`). Neither can fail.
 */
export function prepareCreateSession(context: WriteContext, timeoutMs: number): ErrorCode {
  context.writer.writeInt(timeoutMs);
  return ErrorCode.ok;
}

/**
 * Prepares closeSession. The transaction lists the ephemeral znodes to delete, as they will be
 * after all pending transactions. Paths beyond the length limit are left in `unnamedPaths`, for
 * another closeSession.
 */
export function prepareCloseSession(context: WriteContext): ErrorCode {
  if (context.unnamedPaths.length > 0) return nameOtherParents(context);
  const { state, sessionHi, sessionLo } = context;
  const { tree, outstanding } = state;
  const ephemerals = ephemeralsOf(context);
  if (state.config.closeSessionTxnEnabled) {
    const source: PathSource<Ephemeral> = {
      writePath: (writer, ephemeral) => {
        if (typeof ephemeral === 'number') tree.encoder.writePath(writer, ephemeral);
        else writer.writeString(pathOf(ephemeral));
      },
      parentOf: (ephemeral) =>
        typeof ephemeral === 'number'
          ? tree.znodes.parentOf(ephemeral)
          : parentPath(pathOf(ephemeral)),
    };
    const unnamed = writePaths(context, ephemerals, source);
    context.unnamedPaths = unnamed.map((each) =>
      typeof each === 'number' ? tree.znodes.pathOf(each) : pathOf(each),
    );
  }
  for (const ephemeral of ephemerals) {
    outstanding.beginOperation();
    if (typeof ephemeral === 'number') {
      const parent = outstanding.findNode(tree.znodes.parentOf(ephemeral));
      const record = outstanding.findNode(ephemeral);
      if (parent !== null && record !== null) removeChild(context, parent, record);
    } else {
      const parent = findPath(context, parentPath(pathOf(ephemeral)));
      if (parent !== null) removeChild(context, parent, ephemeral);
    }
  }
  if (ephemerals.length > 0) outstanding.endOwner(sessionHi, sessionLo, context.zxid);
  const session = state.sessions.get(sessionHi, sessionLo);
  if (session !== undefined) session.closing = true;
  return ErrorCode.ok;
}

/** A znode of the tree, or the record of a znode that is still to be created. */
type Ephemeral = NodeId | ChangeRecord;

/** Returns the ephemeral znodes of the session after all pending transactions. */
function ephemeralsOf({ state, sessionHi, sessionLo }: WriteContext): Ephemeral[] {
  const { tree, outstanding } = state;
  if (outstanding.isEnding(sessionHi, sessionLo)) return [];
  const ephemerals: Ephemeral[] = tree.ephemerals.of(sessionHi, sessionLo);
  if (outstanding.count === 0) return ephemerals;
  const isLeft = (node: Ephemeral): boolean => {
    const pending = outstanding.pendingAt(node as NodeId);
    return pending === null || (pending.exists && pending.node === node);
  };
  // A copy can take many megabytes, and is seldom needed.
  const left = ephemerals.every(isLeft) ? ephemerals : ephemerals.filter(isLeft);
  // The search below passes the pending creates of all sessions, which can be many thousands. It
  // also finds an applied create whose record a later change keeps, which the filter has dropped.
  const createZxid = state.sessions.get(sessionHi, sessionLo)?.newestEphemeralZxid ?? Infinity;
  if (createZxid <= state.lastProcessedZxid && left.length === ephemerals.length) return left;
  for (const record of outstanding.created()) {
    const isOwned = record.ownerHi === sessionHi && record.ownerLo === sessionLo;
    if (record.exists && isOwned) left.push(record);
  }
  return left;
}

/**
 * Lists the remaining paths. The first closeSession has deleted the znodes; the paths are needed
 * for their parents.
 */
function nameOtherParents(context: WriteContext): ErrorCode {
  const paths = context.unnamedPaths;
  context.unnamedPaths = writePaths(context, paths, {
    writePath: (writer, path) => writer.writeString(path),
    parentOf: parentPath,
  });
  const { outstanding } = context.state;
  for (const path of paths.slice(0, paths.length - context.unnamedPaths.length)) {
    outstanding.beginOperation();
    const parent = findPath(context, parentPath(path));
    if (parent !== null) touchParent(context, parent, 0);
  }
  return ErrorCode.ok;
}

function removeChild(context: WriteContext, parent: ChangeRecord, record: ChangeRecord): void {
  touchParent(context, parent, 1);
  context.state.outstanding.removeOwned(record, context.zxid);
}

function touchParent(
  { state, zxid }: WriteContext,
  parent: ChangeRecord,
  childrenLost: number,
): void {
  state.outstanding.beginChange(parent, zxid);
  parent.childCount -= childrenLost;
  parent.pzxid = Math.max(parent.pzxid, zxid);
  state.outstanding.endChange(parent);
}

function findPath({ state }: WriteContext, path: string): ChangeRecord | null {
  const bytes = utf8(path);
  return state.outstanding.find(bytes, 0, bytes.length);
}

function pathOf({ path, pathLength }: ChangeRecord): string {
  return decodeUtf8(path, 0, pathLength);
}

/** Returns the path of the parent; empty for the root. */
function parentPath(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
