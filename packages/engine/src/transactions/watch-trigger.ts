import { type Acl, EventType, type Zxid } from '@meerkat/protocol';
import { type NodeId, noNode, rootNode, type ZnodeChange } from '../tree/tree.ts';
import { openAcl, openAclId } from '../tree/znodes/acl-table.ts';
import { aclReplaced, type ChangeType } from '../watches/change-block.ts';
import type { AclOf, WatcherId, WatchSink } from '../watches/watch-table.ts';
import type { ReplicaState } from './replica-state.ts';

/**
 * Fires the watches of applied changes. Each event gets the ACL that decides which clients may see
 * it: that of the znode, or that of its parent. Records the changes for clients that are away.
 *
 * A transaction is applied in one turn, and its events are the product of its operations and their
 * watchers, so they are limited (`repeatedEventsMax`, `transactionEventsMax`).
 */
export class WatchTrigger implements WatchSink {
  readonly #state: ReplicaState;
  readonly #events: EventSink;
  #nodeAcl = openAcl;
  #parentAcl = openAcl;
  /** Number of events of the current transaction. */
  #count = 0;
  /** Znodes whose new data it has reported after `repeatedEventsMax`. */
  readonly #reported = new Set<NodeId>();
  /** Number of its events after `transactionEventsMax`, by watcher. */
  readonly #excess = new Map<WatcherId, number>();

  constructor(state: ReplicaState, events: EventSink) {
    this.#state = state;
    this.#events = events;
  }

  /** Starts to count the events of another transaction. */
  beginTransaction(): void {
    if (this.#count === 0) return;
    this.#count = 0;
    if (this.#reported.size > 0) this.#reported.clear();
    if (this.#excess.size > 0) this.#excess.clear();
  }

  /** Fires the watches of a created znode and its parent. */
  created(node: NodeId, { bytes, view, path, zxid }: ZnodeChange): void {
    this.#record(EventType.nodeCreated, node, view, path.start, path.end, zxid);
    const { watches } = this.#state;
    if (watches.watchCount === 0) return;
    this.#keepAcls(node);
    watches.nodeCreated(bytes, path.start, path.end, zxid, this);
  }

  /** Fires the watches of a znode with new data. */
  dataChanged(node: NodeId, { bytes, view, path, zxid }: ZnodeChange): void {
    this.#record(EventType.nodeDataChanged, node, view, path.start, path.end, zxid);
    const { watches } = this.#state;
    if (watches.watchCount === 0) return;
    if (this.#count >= this.#state.limits.repeatedEventsMax) {
      // Its watchers have an event with this zxid, and can read only the final data.
      if (this.#reported.has(node)) return;
      this.#reported.add(node);
    }
    this.#nodeAcl = this.#aclOf(node);
    watches.nodeDataChanged(bytes, path.start, path.end, zxid, this);
  }

  /** Keeps the ACLs for `deleted`, while the znode still exists. */
  beforeDeletion({ bytes, view }: PathSource, start: number, end: number, zxid: Zxid): void {
    const { watches, recentChanges, tree } = this.#state;
    // A read in slices may still set its watch, just before the deletion.
    const mayFire = watches.watchCount > 0 || tree.reader !== null;
    if (!mayFire && !recentChanges.keeps(zxid)) return;
    const node = tree.znodes.find(bytes, start, end);
    if (node === noNode || node === rootNode) return;
    this.#record(EventType.nodeDeleted, node, view, start, end, zxid);
    this.#keepAcls(node);
  }

  /** Records the ACL that a setACL replaces. */
  beforeAclChange({ bytes, view, path, zxid }: ZnodeChange): void {
    const node = this.#state.tree.znodes.find(bytes, path.start, path.end);
    if (node !== noNode) this.#record(aclReplaced, node, view, path.start, path.end, zxid);
    this.#nodeAcl = this.#aclOf(node);
  }

  /** Reports the new ACL of a znode. It fires no watch. */
  aclChanged(node: NodeId, change: ZnodeChange): void {
    const acl = this.#aclOf(node);
    if (acl === this.#nodeAcl || this.#state.watches.watchCount === 0) return;
    this.#events.onAclChanged(change, this.#nodeAcl, acl);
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
    isFromAncestor: boolean,
  ): void {
    if (++this.#count > this.#state.limits.transactionEventsMax && !this.#admit(watcher)) return;
    const acl = aclOf === 0 ? this.#nodeAcl : this.#parentAcl;
    this.#events.deliver(watcher, type, bytes, start, end, zxid, acl, isFromAncestor);
  }

  /** Disconnects a watcher with too many events. Clients expect to miss events only then. */
  #admit(watcher: WatcherId): boolean {
    const count = (this.#excess.get(watcher) ?? 0) + 1;
    this.#excess.set(watcher, count);
    if (count <= excessEventsMax) return true;
    this.#events.disconnect(watcher);
    // At once, or the remaining operations would still visit them.
    this.#state.watches.removeWatcher(watcher);
    return false;
  }

  #record(
    type: ChangeType,
    node: NodeId,
    path: DataView,
    start: number,
    end: number,
    zxid: Zxid,
  ): void {
    const { recentChanges, tree } = this.#state;
    if (!recentChanges.keeps(zxid)) return;
    const { znodes } = tree;
    const changesParent = type === EventType.nodeCreated || type === EventType.nodeDeleted;
    const parentAclId = changesParent ? znodes.aclId(znodes.parentOf(node)) : openAclId;
    recentChanges.add(type, path, start, end, zxid, znodes.aclId(node), parentAclId);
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

/** Number of events that a watcher still gets after `transactionEventsMax`. */
const excessEventsMax = 16;

/** Sends a watch event to a connection, if the ACLs allow it. */
export interface EventSink {
  /** Closes the connection of a watcher that cannot get all events of a transaction. */
  disconnect(watcher: WatcherId): void;
  /** Sends the access notices for a new ACL. */
  onAclChanged(change: ChangedPath, before: readonly Acl[], after: readonly Acl[]): void;
  deliver(
    watcher: WatcherId,
    type: EventType,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: number,
    acl: readonly Acl[],
    isFromAncestor: boolean,
  ): void;
}

/** The array that contains a path, and a view of it. */
export type PathSource = Pick<ZnodeChange, 'bytes' | 'view'>;

/** The path of a change, and its transaction. */
export type ChangedPath = Pick<ZnodeChange, 'bytes' | 'path' | 'zxid'>;
