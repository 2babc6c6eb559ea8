import { CloseXid, noNode } from '@meerkat/engine';
import { Perms } from '@meerkat/protocol';
import type { EnsembleMember } from '../../members/ensemble-member.ts';
import { TreeHistory } from './tree-history.ts';
import { namesUnder, readZnode, subtreeOf, type TrueZnode } from './true-znode.ts';

/** The znode of a lease. */
export interface WatchedZnode {
  readonly path: string;
  /** The zxid that created it. */
  readonly czxid: number;
  /** The session that owns it. */
  readonly sessionId: bigint;
  /** The znode was deleted. `isSessionOver` is true if its session has ended. */
  onDeleted(isSessionOver: boolean): void;
}

/**
 * The trees of the members: the reference for the results of recipes. Tracks the deletion of
 * watched znodes.
 */
export class ServerTruth {
  readonly #members: readonly EnsembleMember[];
  readonly #present = new Set<WatchedZnode>();
  readonly #histories: TreeHistory[] = [];
  readonly #endedByOperator = new Set<bigint>();
  /**
   * The state that has served the last transaction. Its member may have lost its role since, while
   * a paused one still has a role, and an older tree. Until a member serves again, the state can
   * include uncommitted proposals.
   */
  #newest: NonNullable<EnsembleMember['replica']>['state'] | undefined;
  #servedZxid = 0;

  constructor(members: readonly EnsembleMember[]) {
    this.#members = members;
  }

  /** Tracks the deletion of a znode. */
  watch(znode: WatchedZnode): void {
    this.#present.add(znode);
  }

  /** Records the states of a path and everything below it. */
  historyOf(path: string): TreeHistory {
    const history = new TreeHistory(path);
    this.#histories.push(history);
    return history;
  }

  /** Notes a transaction that a member applies. It begins with its session's id and its cxid. */
  onTransaction(bytes: Uint8Array): void {
    const header = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    if (header.getInt32(8) === CloseXid.operator) this.#endedByOperator.add(header.getBigInt64(0));
  }

  /** Whether an operator's command or rule has ended a session, without waiting for its timeout. */
  isEndedByOperator(id: bigint): boolean {
    return this.#endedByOperator.has(BigInt.asIntN(64, id));
  }

  /** A member has applied a transaction or begins to serve. */
  onApplied(member: EnsembleMember): void {
    if (!member.isServing) return;
    if (member.lastProcessedZxid >= this.#servedZxid) {
      this.#servedZxid = member.lastProcessedZxid;
      this.#newest = member.replica?.state;
    }
    for (const znode of this.#present) this.#check(member, znode);
    for (const history of this.#histories) history.note(member);
  }

  /** True if any member has deleted the znode, and therefore a majority has committed that. */
  isDeleted(znode: WatchedZnode): boolean {
    if (!this.#present.has(znode)) return true;
    for (const member of this.#members) if (member.isServing) this.#check(member, znode);
    return !this.#present.has(znode);
  }

  /** Whether a session has ended, according to the most recent member. */
  isSessionOver(id: bigint): boolean {
    const [hi, lo] = halvesOf(id);
    return this.#newest?.sessions.get(hi, lo) === undefined;
  }

  /** The znode at a path of the most recent member; null if there is none. */
  get(path: string): TrueZnode | null {
    const tree = this.#newest?.tree;
    return tree === undefined ? null : readZnode(tree, path);
  }

  /** Whether a znode of the most recent member exists, and its ACL lets nobody read it. */
  isUnreadable(path: string): boolean {
    const tree = this.#newest?.tree;
    const id = tree?.znodes.findString(path) ?? noNode;
    if (tree === undefined || id === noNode) return false;
    return tree.acls.get(tree.znodes.aclId(id)).every(({ perms }) => (perms & Perms.read) === 0);
  }

  /** The names of the children in the most recent member, sorted. */
  children(path: string): string[] {
    const tree = this.#newest?.tree;
    return tree === undefined ? [] : namesUnder(tree, path).sort();
  }

  /** The znodes at and below a path of the most recent member. */
  below(path: string): Map<string, TrueZnode> {
    const tree = this.#newest?.tree;
    return tree === undefined ? new Map<string, TrueZnode>() : subtreeOf(tree, path);
  }

  #check(member: EnsembleMember, znode: WatchedZnode): void {
    const { replica } = member;
    if (replica === null || member.lastProcessedZxid < znode.czxid) return;
    const { tree, sessions } = replica.state;
    const id = tree.znodes.findString(znode.path);
    if (id !== noNode && tree.znodes.czxid(id) === znode.czxid) return;
    if (!this.#present.delete(znode)) return;
    const [hi, lo] = halvesOf(znode.sessionId);
    znode.onDeleted(sessions.get(hi, lo) === undefined);
  }
}

/** The two halves of a session id, as the engine has them. */
function halvesOf(id: bigint): [number, number] {
  return [Number(BigInt.asIntN(32, id >> 32n)), Number(BigInt.asIntN(32, id))];
}
