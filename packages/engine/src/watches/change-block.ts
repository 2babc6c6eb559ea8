import { type Acl, copyBytes } from '@meerkat/protocol';
import type { ZnodeEvent } from './watch-table.ts';

/**
 * Consecutive changes of znodes in one array. A change is addressed by its offset, and consists of
 * zxid (8), ACL number of the znode (4) and of its parent (4), length of the path and event type
 * (4), and the path.
 */
export class ChangeBlock {
  readonly bytes: Uint8Array;
  /** The offset after the last change. */
  end = 0;
  lastZxid = 0;
  /** The ACLs of the changes by number, except for the open one. The tree may have dropped them. */
  readonly acls: Map<number, readonly Acl[]> = new Map();
  /** Estimated memory of `acls`, bytes. */
  aclBytes = 0;
  readonly #view: DataView;

  constructor(capacityBytes: number) {
    this.bytes = new Uint8Array(capacityBytes);
    this.#view = new DataView(this.bytes.buffer);
  }

  /** Appends a change of the znode `path[start, end)`. There must be room for it. */
  add(
    type: number,
    path: DataView,
    start: number,
    end: number,
    zxid: number,
    aclId: number,
    parentAclId: number,
  ): void {
    const at = this.end;
    const view = this.#view;
    view.setFloat64(at, zxid, true);
    view.setInt32(at + 8, aclId, true);
    view.setInt32(at + 12, parentAclId, true);
    view.setInt32(at + 16, ((end - start) << 2) | type, true);
    copyBytes(path, start, end, view, at + changeHeadBytes);
    this.end = at + changeHeadBytes + end - start;
    this.lastZxid = zxid;
  }

  /** Empties the block, so that it can be used again. */
  clear(): this {
    this.end = 0;
    this.aclBytes = 0;
    this.acls.clear();
    return this;
  }

  zxid(at: number): number {
    return this.#view.getFloat64(at, true);
  }

  /** `nodeCreated`, `nodeDeleted`, `nodeDataChanged` or `aclReplaced`. */
  type(at: number): number {
    return this.#view.getInt32(at + 16, true) & 3;
  }

  /** The ACL that the znode or its parent had at the change; undefined for the open one. */
  acl(at: number, isOfParent: boolean): readonly Acl[] | undefined {
    return this.acls.get(this.#view.getInt32(at + (isOfParent ? 12 : 8), true));
  }

  /** The offset of the next change, at which the path ends. */
  next(at: number): number {
    return at + changeHeadBytes + (this.#view.getInt32(at + 16, true) >>> 2);
  }
}

/** The type of a setACL, which has no event. The change has the former ACL. */
export const aclReplaced = 0;

/** The types of changes. */
export type ChangeType = ZnodeEvent | typeof aclReplaced;

/** Size of a change without its path, bytes. */
export const changeHeadBytes = 20;
