import { type AclTable, openAclId } from '../tree/znodes/acl-table.ts';
import { ChangeBlock, type ChangeType, changeHeadBytes } from './change-block.ts';

/**
 * The latest changes of the tree as watches see them: zxid, path, type and the ACLs of that moment,
 * but no data. Persistent watches that are set again get their missed events from here.
 *
 * Memory is allocated in blocks as changes arrive. At the limit, the oldest block is used again.
 */
export class RecentChanges {
  readonly #acls: AclTable;
  readonly #bytesMax: number;
  readonly #blockBytes: number;
  #blocks: ChangeBlock[] = [];
  #newest = noBlock;
  /** Memory of all blocks and their ACLs. */
  #bytes = 0;
  #completeAfterZxid: number;

  /** @param bytesMax limit for the memory; 0 keeps nothing */
  constructor(acls: AclTable, bytesMax: number) {
    this.#acls = acls;
    this.#bytesMax = bytesMax;
    this.#completeAfterZxid = bytesMax === 0 ? Number.POSITIVE_INFINITY : 0;
    this.#blockBytes = Math.min(blockBytesMax, Math.floor(bytesMax / 4));
  }

  /** All changes of later transactions are kept. Infinity while none are. */
  get completeAfterZxid(): number {
    return this.#completeAfterZxid;
  }

  /** Oldest first. */
  get blocks(): readonly ChangeBlock[] {
    return this.#blocks;
  }

  /** Whether the changes of a transaction have to be added. */
  keeps(zxid: number): boolean {
    return zxid > this.#completeAfterZxid;
  }

  /** Releases all changes, and keeps those of the transactions after `zxid`. */
  startAfter(zxid: number): void {
    if (this.#bytesMax === 0) return;
    this.#completeAfterZxid = zxid;
    this.#blocks = [];
    this.#newest = noBlock;
    this.#bytes = 0;
  }

  /** Releases all changes, and continues with the next one. */
  release(): void {
    while (this.#blocks.length > 0) this.#dropOldest();
  }

  /** Adds a change of the znode `path[start, end)`. Its ACLs must still be in the table. */
  add(
    type: ChangeType,
    path: DataView,
    start: number,
    end: number,
    zxid: number,
    aclId: number,
    parentAclId: number,
  ): void {
    const length = changeHeadBytes + end - start;
    if (this.#newest.end + length > this.#newest.bytes.length) this.#addBlock(length);
    this.#newest.add(type, path, start, end, zxid, aclId, parentAclId);
    if (aclId !== openAclId) this.#keepAcl(aclId);
    if (parentAclId !== openAclId) this.#keepAcl(parentAclId);
    while (this.#bytes > this.#bytesMax) this.#dropOldest();
  }

  #addBlock(lengthMin: number): void {
    const length = Math.max(lengthMin, this.#blockBytes);
    const dropped = this.#bytes + length > this.#bytesMax ? this.#dropOldest() : noBlock;
    this.#newest = dropped.bytes.length === length ? dropped.clear() : new ChangeBlock(length);
    this.#blocks.push(this.#newest);
    this.#bytes += length;
  }

  #dropOldest(): ChangeBlock {
    const block = this.#blocks.shift() ?? noBlock;
    this.#bytes -= block.bytes.length + block.aclBytes;
    this.#completeAfterZxid = Math.max(this.#completeAfterZxid, block.lastZxid);
    if (block === this.#newest) this.#newest = noBlock;
    return block;
  }

  #keepAcl(id: number): void {
    const block = this.#newest;
    if (block.acls.has(id)) return;
    const bytes = decodedAclFactor * this.#acls.encodedBytes(id);
    block.acls.set(id, this.#acls.get(id));
    block.aclBytes += bytes;
    this.#bytes += bytes;
  }
}

const blockBytesMax = 64 * 1024;
/** The objects of an ACL take about so many times its encoded size. */
const decodedAclFactor = 4;
const noBlock = new ChangeBlock(0);
