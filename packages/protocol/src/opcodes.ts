/**
 * Operation codes of client requests and transactions: ZooKeeper's `ZooDefs.OpCode`. Those from 500
 * on are ClickHouse Keeper's (`keeper.ts`).
 */
export const OpCode = {
  notification: 0,
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getACL: 6,
  setACL: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  checkWatches: 17,
  removeWatches: 18,
  createContainer: 19,
  deleteContainer: 20,
  createTTL: 21,
  multiRead: 22,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  getEphemerals: 103,
  getAllChildrenNumber: 104,
  setWatches2: 105,
  addWatch: 106,
  whoAmI: 107,
  filteredList: 500,
  checkNotExists: 501,
  createIfNotExists: 502,
  removeRecursive: 503,
  checkStat: 504,
  tryRemove: 505,
  listWithStatsAndData: 506,
  listRecursive: 507,
  createSession: -10,
  closeSession: -11,
  error: -1,
} as const;

/** An operation code. */
export type OpCode = (typeof OpCode)[keyof typeof OpCode];

/** Xids of special packets (`ClientCnxn.java`). */
export const SpecialXid = { notification: -1, ping: -2, auth: -4, setWatches: -8 } as const;

/** The flags of a create (`CreateMode.java`). */
export const CreateFlag = {
  persistent: 0,
  ephemeral: 1,
  persistentSequential: 2,
  ephemeralSequential: 3,
  container: 4,
  persistentWithTtl: 5,
  persistentSequentialWithTtl: 6,
} as const;

/** Whether the flags of a create make the server append a counter to the path. */
export function hasSequentialFlag(flags: number): boolean {
  return (
    flags === CreateFlag.persistentSequential ||
    flags === CreateFlag.ephemeralSequential ||
    flags === CreateFlag.persistentSequentialWithTtl
  );
}

/** Types of watch events (`Watcher.Event.EventType`). Only clients create the last three. */
export const EventType = {
  none: -1,
  nodeCreated: 1,
  nodeDeleted: 2,
  nodeDataChanged: 3,
  nodeChildrenChanged: 4,
  dataWatchRemoved: 5,
  childWatchRemoved: 6,
  persistentWatchRemoved: 7,
} as const;

/** A type of watch event. */
export type EventType = (typeof EventType)[keyof typeof EventType];

/**
 * States of a client in watch events (`Watcher.Event.KeeperState`); a server always sends
 * `syncConnected`.
 */
export const KeeperState = {
  unknown: -1,
  disconnected: 0,
  noSyncConnected: 1,
  syncConnected: 3,
  authFailed: 4,
  connectedReadOnly: 5,
  saslAuthenticated: 6,
  closed: 7,
  expired: -112,
} as const;

/** A client state. */
export type KeeperState = (typeof KeeperState)[keyof typeof KeeperState];

/** Modes of `addWatch` (`AddWatchMode.java`). */
export const AddWatchMode = { persistent: 0, persistentRecursive: 1 } as const;

/** Watch types in `removeWatches` and `checkWatches` (`Watcher.WatcherType`). */
export const WatcherType = {
  children: 1,
  data: 2,
  any: 3,
  persistent: 4,
  persistentRecursive: 5,
} as const;

/** A watch type. */
export type WatcherType = (typeof WatcherType)[keyof typeof WatcherType];

/** Permission bits of an ACL entry (`ZooDefs.Perms`). */
export const Perms = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;

/**
 * The path of a `sync` that Meerkat answers like a linearizable read, and the path in that answer.
 * No znode has it. Other servers repeat the path of the request.
 */
export const linearizableSync = { request: 'linearizable', answer: 'confirmed' } as const;
