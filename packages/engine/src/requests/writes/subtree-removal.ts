import {
  assert,
  decodeUtf8,
  ErrorCode,
  isSpecialPath,
  JuteWriter,
  OpCode,
  Perms,
} from '@meerkat/protocol';
import { keeperLimits } from '../../base/limits.ts';
import type { ChangeRecord } from '../../transactions/change-record.ts';
import type { WriteContext } from '../../transactions/replica-state.ts';
import { lastSlash, readPath } from '../../transactions/request-path.ts';
import { noNode } from '../../tree/tree.ts';
import { belongsToOthers, writeDelete } from './prepare-delete.ts';

/**
 * Prepares the removeRecursive operations of one multi: a deletion for each znode that the subtree
 * has after all pending changes.
 *
 * A subtree that is too large, for the request or for a transaction, is NOTEMPTY. ClickHouse then
 * deletes it in pieces.
 */
export class SubtreeRemoval {
  readonly #context: WriteContext;
  /** Number of znodes that the transaction may still remove. */
  #roomZnodes: number;
  #visitedZnodes = 0;
  /** The paths that pending changes create, by their parent. Some may be deleted again. */
  readonly #created = new Map<string, string[]>();
  /** The place in the pending changes up to which `#created` has them. */
  #cursor = 0;

  constructor(context: WriteContext) {
    this.#context = context;
    const { removedZnodesMax, removedZnodesAfterFailuresMax } = keeperLimits;
    this.#roomZnodes = this.#spend(0) > 0 ? removedZnodesAfterFailuresMax : removedZnodesMax;
  }

  /** Charges the work for a transaction that has failed. Other work is paid by earlier creates. */
  onFailed(): void {
    this.#spend(this.#visitedZnodes);
  }

  /** Returns the debt, ms. */
  #spend(znodes: number): number {
    const { failedRemovals, timeMs } = this.#context;
    return failedRemovals.spend((1000 * znodes) / keeperLimits.failedZnodesPerSecond, timeMs, 1000);
  }

  /**
   * Prepares the operation whose record the reader is at. Its path is valid.
   *
   * @returns the number of deletions, or an error code, which is negative
   */
  prepare(): number {
    const { reader, state, authIds } = this.#context;
    const { start, end } = readPath(reader);
    const limit = reader.readInt() >>> 0;
    if (isSpecialPath(reader.bytes, start, end)) return ErrorCode.badArguments;
    if (state.rules.forbids(authIds, reader.bytes, start, end)) return ErrorCode.noAuth;
    const root = decodeUtf8(reader.bytes, start, end);
    const parent = this.#find(parentOf(root));
    if (parent !== null && !this.#mayDelete(parent)) return ErrorCode.noAuth;
    if (this.#find(root) === null) return 0;
    const paths = this.#collect(root, limit);
    if (paths === null) return ErrorCode.notEmpty;
    this.#roomZnodes -= paths.length;
    // Children come before their parents, in an order that does not depend on what is pending.
    for (const path of paths.sort().reverse()) if (!this.#delete(path)) return ErrorCode.noAuth;
    return paths.length;
  }

  /** Returns the paths of a subtree, and makes room for their deletions; null if too large. */
  #collect(root: string, limit: number): string[] | null {
    const context = this.#context;
    const roomBytes = context.readableLengthMax - context.writer.length;
    const paths = [root];
    let bytes = 0;
    for (const path of paths) {
      const record = this.#find(path);
      assert(record !== null, 'a collected znode exists');
      const count = paths.length + record.childCount;
      bytes += partHeadBytes + encoded.length;
      if (count > limit) return null;
      if (count > this.#roomZnodes || bytes > roomBytes) {
        context.state.onWriteRefused(
          `a recursive removal is too large for its transaction, which has room for ${this.#roomZnodes} znodes, ` +
            'and for paths of jute.maxbuffer plus jute.maxbuffer.extrasize. Remove the subtree in pieces',
        );
        return null;
      }
      if (record.childCount > 0) {
        this.#visitedZnodes += record.childCount;
        for (const child of this.#childrenOf(path, record.childCount)) paths.push(child);
      }
      // Files of other servers can have a name that is not UTF-8, which no request can delete.
      if (paths.length < count) return null;
    }
    // Like a closeSession, it repeats paths that were stored before, so its request may be short.
    context.lengthMax = Math.min(context.readableLengthMax, context.lengthMax + bytes);
    return paths;
  }

  /** Returns the paths of the `count` children. */
  #childrenOf(parent: string, count: number): Set<string> {
    const { znodes } = this.#context.state.tree;
    const children = new Set<string>();
    const node = znodes.findString(parent);
    let child = node === noNode ? noNode : znodes.firstChild(node);
    for (; child !== noNode && children.size < count; child = znodes.nextSibling(child)) {
      const path = `${parent}/${znodes.nameOf(child)}`;
      if (this.#find(path) !== null) children.add(path);
    }
    if (children.size === count) return children;
    for (const path of this.#takeCreated(parent)) if (this.#find(path) !== null) children.add(path);
    return children;
  }

  /** Visits each pending change once per transaction, however many removals that has. */
  #takeCreated(parent: string): string[] {
    this.#cursor = this.#context.state.outstanding.forEachCreated(this.#cursor, (record) => {
      const path = decodeUtf8(record.path, 0, record.pathLength);
      const siblings = this.#created.get(parentOf(path));
      if (siblings === undefined) this.#created.set(parentOf(path), [path]);
      else siblings.push(path);
    });
    const paths = this.#created.get(parent) ?? [];
    this.#created.delete(parent);
    return paths;
  }

  /** Returns false if a delete would be refused. Keeper also demands DELETE on the znode. */
  #delete(path: string): boolean {
    const context = this.#context;
    const record = this.#find(path);
    const { bytes, length } = encoded;
    const parent = context.state.outstanding.find(bytes, 4, lastSlash(bytes, 4, length));
    assert(parent !== null && record?.childCount === 0, 'children are deleted first');
    if (!this.#mayDelete(parent) || belongsToOthers(context, record)) return false;
    context.writer.writeInt(OpCode.delete);
    context.writer.writeInt(length);
    writeDelete(context, bytes, 4, length, parent, record);
    return true;
  }

  /** Leaves the path in `encoded`, and invalidates the records that were found before. */
  #find(path: string): ChangeRecord | null {
    const { outstanding } = this.#context.state;
    encoded.clear().writeString(path);
    outstanding.beginOperation();
    return outstanding.find(encoded.bytes, 4, encoded.length);
  }

  #mayDelete({ acl }: ChangeRecord): boolean {
    const { state, authIds } = this.#context;
    return state.permissions.isPermitted(acl, Perms.delete, authIds);
  }
}

/** Returns the path of the parent; empty for the root. */
function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

/** A path with its length. Requests are prepared one after the other, so one is enough. */
const encoded = new JuteWriter(256);
/** Type and length of a part. */
const partHeadBytes = 8;
