import type { Acl, EventType, Zxid } from '@meerkat/protocol';
import { type NodeId, noNode, type ZnodeChange } from '../tree/tree.ts';
import { openAcl } from '../tree/znodes/acl-table.ts';
import type { AclOf, WatcherId, WatchSink } from '../watches/watch-table.ts';
import type { ReplicaState } from './replica-state.ts';

/**
 * Fires the watches of applied changes. Each event gets the ACL that decides which clients may see
 * it: that of the znode, or that of its parent.
 */
export class WatchTrigger implements WatchSink {
  readonly #state: ReplicaState;
  readonly #events: EventSink;
  #nodeAcl = openAcl;
  #parentAcl = openAcl;

  constructor(state: ReplicaState, events: EventSink) {
    this.#state = state;
    this.#events = events;
  }

  /** Fires the watches of a created znode and its parent. */
  created(node: NodeId, { bytes, path, zxid }: ZnodeChange): void {
    const { watches } = this.#state;
    if (watches.watchCount === 0) return;
    this.#keepAcls(node);
    watches.nodeCreated(bytes, path.start, path.end, zxid, this);
  }

  /** Fires the watches of a znode with new data. */
  dataChanged(node: NodeId, { bytes, path, zxid }: ZnodeChange): void {
    const { watches } = this.#state;
    if (watches.watchCount === 0) return;
    this.#nodeAcl = this.#aclOf(node);
    watches.nodeDataChanged(bytes, path.start, path.end, zxid, this);
  }

  /** Keeps the ACLs for `deleted`, while the znode still exists. */
  beforeDeletion(path: Uint8Array, start: number, end: number): void {
    const { watches, tree } = this.#state;
    if (watches.watchCount === 0) return;
    const node = tree.znodes.find(path, start, end);
    if (node !== noNode) this.#keepAcls(node);
  }

  /** Fires the watches of a deleted znode and its parent. */
  deleted(path: Uint8Array, start: number, end: number, zxid: Zxid): void {
    const { watches } = this.#state;
    if (watches.watchCount > 0) watches.nodeDeleted(path, start, end, zxid, this);
  }

  /** Called by the watch table for each watcher of the applied change. */
  deliver(
    watcher: WatcherId,
    type: EventType,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: number,
    aclOf: AclOf,
  ): void {
    const acl = aclOf === 0 ? this.#nodeAcl : this.#parentAcl;
    this.#events.deliver(watcher, type, bytes, start, end, zxid, acl);
  }

  #keepAcls(node: NodeId): void {
    this.#nodeAcl = this.#aclOf(node);
    this.#parentAcl = this.#aclOf(this.#state.tree.znodes.parentOf(node));
  }

  #aclOf(node: NodeId): readonly Acl[] {
    const { acls, znodes } = this.#state.tree;
    return node === noNode ? openAcl : acls.get(znodes.aclId(node));
  }
}

/** Sends a watch event to a connection, if the ACLs allow it. */
export interface EventSink {
  deliver(
    watcher: WatcherId,
    type: EventType,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: number,
    acl: readonly Acl[],
  ): void;
}
