import type { NodeId, Replica } from '@meerkat/engine';
import { makeZxid } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';

/**
 * Tells which part of the tree is committed. While a member has a leader, all of it is. A member
 * that restarts, or joins an epoch that fails, also applies proposals that a leader may discard.
 * Clients do not notice that, because they are disconnected. Visitors would.
 */
export class CommitPoint {
  /** Number of times that the tree was emptied for another history. */
  generation = 0;
  readonly #replica: Replica;
  #wasLive = false;
  /** The commit point at the end of the last role; null if this tree has had none. */
  #lastZxid: number | null = null;
  #epochZxid = 0;
  #aclChangeZxid = 0;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Whether the server commits transactions: it is standalone, or has a leader. */
  get isLive(): boolean {
    const { member } = this.#replica;
    return member === null ? this.#replica.isServing : member.role !== 'looking';
  }

  /**
   * The last zxid that is known to be committed; at least the start of its epoch.
   *
   * @throws ApiError NOTSERVING if there is none
   */
  get zxid(): number {
    if (this.isLive) return this.#treeZxid;
    if (this.#lastZxid === null) throw uncommitted();
    return this.#lastZxid;
  }

  /** The same, limited to the transactions that this server has written to its log. */
  get durableZxid(): number {
    const durableZxid = this.#replica.member?.context.durableZxid ?? Infinity;
    return Math.min(this.zxid, Math.max(this.#epochZxid, durableZxid));
  }

  /** Whether the tree has committed transactions only. */
  get isTreeCommitted(): boolean {
    return this.isLive || this.#lastZxid === this.#treeZxid;
  }

  /** Whether the tree is complete, and no ACL was replaced after the commit point. */
  get areAclsCommitted(): boolean {
    return this.isLive || (this.#lastZxid !== null && this.#aclChangeZxid <= this.#lastZxid);
  }

  /** @throws ApiError NOTSERVING unless {@link isTreeCommitted} */
  requireCommittedTree(): void {
    if (!this.isTreeCommitted) throw uncommitted();
  }

  /** @throws ApiError NOTSERVING unless {@link areAclsCommitted} */
  requireCommittedAcls(): void {
    if (!this.areAclsCommitted) throw uncommitted();
  }

  /** @throws ApiError NOTSERVING if the data or the children have changed after the commit point */
  requireCommitted(node: NodeId): void {
    if (this.isTreeCommitted) return;
    const { znodes } = this.#replica.state.tree;
    if (Math.max(znodes.mzxid(node), znodes.childListZxid(node)) > this.zxid) throw uncommitted();
  }

  /** Notes the start or the end of a role. The proposals of that role are not applied yet. */
  onStateChange(): void {
    if (this.isLive) this.#epochZxid = makeZxid(this.#replica.member?.epoch ?? 0, 0);
    else if (this.#wasLive) this.#lastZxid = this.#treeZxid;
    this.#wasLive = this.isLive;
  }

  /** Notes a setACL, whose zxid the tree does not keep. */
  onAclChange(zxid: number): void {
    this.#aclChangeZxid = zxid;
  }

  /** Notes that the tree was emptied. */
  onCleared(): void {
    this.generation++;
    this.#lastZxid = null;
    this.#aclChangeZxid = 0;
  }

  get #treeZxid(): number {
    return Math.max(this.#epochZxid, this.#replica.state.lastProcessedZxid);
  }
}

function uncommitted(): ApiError {
  return new ApiError(
    'NOTSERVING',
    'This member has no leader, and cannot tell whether its copy of this data is committed.',
    'Ask another member, or start enough members for a quorum.',
  );
}
