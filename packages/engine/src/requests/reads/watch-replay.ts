import {
  type Acl,
  decodeUtf8,
  EventType,
  type JuteReader,
  type JuteWriter,
  Perms,
  WatcherType,
  type Zxid,
} from '@meerkat/protocol';
import type { ClientConnection } from '../../connections/client-connection.ts';
import { writeNotification } from '../../connections/notification.ts';
import { endOfParent } from '../../rules/path-visibility.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import { noNode } from '../../tree/tree.ts';
import { aclReplaced, type ChangeBlock, changeHeadBytes } from '../../watches/change-block.ts';
import { AclOf, type WatchSink, type WatchTable } from '../../watches/watch-table.ts';
import { mayRead } from './read-operations.ts';
import { mayLearnPath } from './recursive-events.ts';
import { forEachPath, skipLists } from './watch-operations.ts';

/**
 * Writes the events that the persistent watches of one setWatches2 have missed: all of them, or
 * none. The recent changes fire a table that has only these watches, so the events and their order
 * are those that a connected client gets.
 *
 * A replay shows nothing that is hidden from the client by now. It also knows the ancestors of a
 * znode only as they are now. If an event is in doubt for either reason, there is no replay.
 */
export class WatchReplay implements WatchSink {
  /** Number of written events. */
  eventCount = 0;
  /** The work done, in the cost units of `operations.ts`. */
  units = 0;
  readonly #state: ReplicaState;
  readonly #connection: ClientConnection;
  readonly #watches: WatchTable;
  readonly #events: JuteWriter;
  /** The length of `#events` before the replay. */
  readonly #start: number;
  /** The common start of the watched paths, which rules out most changes; null without paths. */
  #prefix: Uint8Array | null = null;
  /** The ancestors of the paths in the events of recursive watches, up to the watched ones. */
  readonly #ancestors = new Set<string>();
  #hasHiddenEvent = false;
  // The change that is firing.
  #block: ChangeBlock | null = null;
  #at = 0;

  /** @param watches an empty table, which is empty again after `run` */
  constructor(
    state: ReplicaState,
    connection: ClientConnection,
    watches: WatchTable,
    events: JuteWriter,
  ) {
    this.#state = state;
    this.#connection = connection;
    this.#watches = watches;
    this.#events = events;
    this.#start = events.length;
  }

  /**
   * @param reader positioned at a valid SetWatches2 record
   * @returns false, with nothing written, when the changes do not reach back to its `relativeZxid`
   *   or exceed a limit, when that is before the session, or when an event may be hidden
   */
  run(reader: JuteReader): boolean {
    const { completeAfterZxid, blocks } = this.#state.recentChanges;
    const afterZxid = reader.readLongAsDouble();
    if (afterZxid < completeAfterZxid) return false;
    if (afterZxid < (this.#connection.session?.startZxid ?? 0)) return false;
    const missed = blocks.filter(({ lastZxid }) => lastZxid > afterZxid);
    if (missed.length === 0) return true;
    this.#addWatches(reader);
    const isComplete = missed.every((block) => this.#replayBlock(block, afterZxid));
    this.#watches.removeWatcher(onlyWatcher);
    if (!isComplete) this.#events.length = this.#start;
    return isComplete;
  }

  /** See `WatchSink`: writes an event, if the ACL of its time lets the client read. */
  deliver(
    _watcher: number,
    type: EventType,
    bytes: Uint8Array,
    start: number,
    end: number,
    zxid: Zxid,
    aclOf: AclOf,
    isFromAncestor: boolean,
  ): void {
    const acl = this.#block?.acl(this.#at, aclOf === AclOf.parent);
    const state = this.#state;
    const connection = this.#connection;
    if (this.#isDenied(acl) || connection.rules?.mayNotify(type, bytes, start, end) === false)
      return;
    const node = state.tree.znodes.find(bytes, start, end);
    if (node !== noNode && !mayRead(state, connection, node)) this.#hasHiddenEvent = true;
    if (isFromAncestor) {
      this.#hasHiddenEvent ||= !mayLearnPath(state, connection, type, bytes, start, end, acl);
      this.#addAncestors(bytes, start, end);
    }
    writeNotification(this.#events, type, bytes, start, end, zxid);
    this.eventCount++;
    this.units += unitsPerEvent;
  }

  #isDenied(acl: readonly Acl[] | undefined): boolean {
    const { authIds } = this.#connection;
    return acl !== undefined && !this.#state.permissions.isPermitted(acl, Perms.read, authIds);
  }

  #addAncestors(bytes: Uint8Array, start: number, end: number): void {
    for (let at = end; at > start && !this.#isOverLimit;) {
      at = endOfParent(bytes, start, at);
      const path = decodeUtf8(bytes, start, at) || '/';
      if (this.#ancestors.has(path)) return;
      this.#ancestors.add(path);
      this.units += (at - start) / firedBytesPerUnit;
      // The client has named the watched znode, so no ACL above that one hides anything.
      if (this.#watches.has(onlyWatcher, bytes, start, at, WatcherType.persistentRecursive)) return;
    }
  }

  #addWatches(reader: JuteReader): void {
    const skipsNull = true;
    skipLists(reader, 3);
    for (const add of ['addPersistent', 'addPersistentRecursive'] as const) {
      const visit = (bytes: Uint8Array, start: number, end: number): void => {
        this.#watches[add](onlyWatcher, bytes, start, end);
        const path = bytes.subarray(start, end);
        this.#prefix = commonPrefix(this.#prefix ?? path, path);
      };
      forEachPath(reader, visit, skipsNull);
    }
  }

  /** Returns false at a limit, or at a hidden event. */
  #replayBlock(block: ChangeBlock, afterZxid: number): boolean {
    const prefix = this.#prefix;
    if (prefix === null) return true;
    this.#block = block;
    this.units += block.end / searchedBytesPerUnit;
    for (let at = 0, end = 0; at < block.end; at = end) {
      end = block.next(at);
      if (!startsWith(block.bytes, at + changeHeadBytes, end, prefix)) continue;
      if (block.zxid(at) > afterZxid) this.#fire(block, at, end);
      if (this.#isOverLimit || this.#hasHiddenEvent) return false;
    }
    return !this.#isOverLimit;
  }

  #fire(block: ChangeBlock, at: number, end: number): void {
    const { bytes } = block;
    const start = at + changeHeadBytes;
    const zxid = block.zxid(at) as Zxid;
    const type = block.type(at);
    const watches = this.#watches;
    this.#at = at;
    this.units += (end - at) / firedBytesPerUnit;
    const losesAcl = type === aclReplaced || type === EventType.nodeDeleted;
    if (losesAcl && this.#isDenied(block.acl(at, false))) {
      // That ACL may have hidden the names in earlier events.
      this.#hasHiddenEvent ||= this.#ancestors.has(decodeUtf8(bytes, start, end));
    }
    if (type === aclReplaced) return;
    if (type === EventType.nodeCreated) watches.nodeCreated(bytes, start, end, zxid, this);
    else if (type === EventType.nodeDeleted) watches.nodeDeleted(bytes, start, end, zxid, this);
    else watches.nodeDataChanged(bytes, start, end, zxid, this);
  }

  get #isOverLimit(): boolean {
    const { replayEventsMax, replayBytesMax, connectionReplayUnitsMax } = this.#state.limits;
    return (
      this.eventCount > replayEventsMax ||
      this.#events.length - this.#start > replayBytesMax ||
      this.#connection.replayUnits + this.units > connectionReplayUnitsMax
    );
  }
}

const onlyWatcher = 0;
const searchedBytesPerUnit = 512;
const firedBytesPerUnit = 128;
const unitsPerEvent = 0.5;

function commonPrefix(left: Uint8Array, right: Uint8Array): Uint8Array {
  const length = left.findIndex((byte, at) => byte !== right[at]);
  return length === -1 ? left : left.subarray(0, length);
}

/** Compares from the end, where the paths of one application differ. */
function startsWith(bytes: Uint8Array, start: number, end: number, prefix: Uint8Array): boolean {
  if (end - start < prefix.length) return false;
  for (let i = prefix.length - 1; i >= 0; i--) if (bytes[start + i] !== prefix[i]) return false;
  return true;
}
