/**
 * The sizes of the engine's windows, parts, slices, queues and caches. They decide how work is
 * divided and how much memory is kept, never whether a request succeeds. They have no configuration
 * keys. The simulator draws small values, so that its short runs reach the code behind them.
 */
export interface Thresholds {
  /** Number of children from which on their list is collected in parts. */
  readonly longListChildrenMin: number;
  /** Number of names in a part. */
  readonly longListPartNames: number;
  /** Number of names that are searched together for that of a deleted child. */
  readonly longListBlockNames: number;
  /** Number of lists above which those that no client waits for are removed. */
  readonly longListsMax: number;
  /** Time until an unused list is removed, ms. */
  readonly longListKeptMs: number;
  /** Size of the names at which a page of children ends, bytes. */
  readonly childPageBytes: number;
  /** Time in a turn for the requests of clients, for long ones, and for replies; each, ms. */
  readonly turnMs: number;
  /** Cost of the requests in that time. */
  readonly turnUnits: number;
  /** Cost of the long requests of a turn that run between the others. */
  readonly longTurnUnits: number;
  /** Size of an answer, or of the lists of a setWatches, above which a request is long, bytes. */
  readonly shortReplyBytes: number;
  /** Time without a byte after which a connection is closed if replies have no room, ms. */
  readonly stuckMsMax: number;
  /** The part of a longer time between two checks that counts for that, ms. */
  readonly stuckStepMsMax: number;
  /** Number of waiting requests of a connection from which a long read blocks later writes. */
  readonly longReadDeferredMax: number;
  /** Number of waiting reads of a connection that its waiting writes pass at a time. */
  readonly passedReadsMax: number;
  /** Size of the lists in a part of a long setWatches, bytes. */
  readonly watchPartBytes: number;
  /** Size of the backlog of a connection from which no more is read, bytes. */
  readonly backlogBytesMax: number;
  /** Size of the buffer that an empty backlog keeps, bytes. */
  readonly backlogKeptBytesMax: number;
  /** Size of the buffer that a connection keeps when none of its requests waits, bytes. */
  readonly deferredKeptBytesMax: number;
  /** Number of reply buffers that are kept for reuse. */
  readonly spareOutboxesMax: number;
  /** Size of such a buffer, bytes. */
  readonly spareOutboxBytesMax: number;
  /** Size of the one larger reply buffer that is kept too, bytes. */
  readonly largeOutboxBytesMax: number;
  /** Number of records of pending changes that are kept for reuse. */
  readonly spareChangeRecordsMax: number;
  /** Number of closed connections whose watches are removed in a turn. */
  readonly closedConnectionsPerTurn: number;
  /** Number of watches that are removed for each of them. */
  readonly closedWatchesPerTurn: number;
  /** Number of watches, and of watched paths, for which an empty table keeps its memory. */
  readonly watchesKeptMax: number;
  /** Memory for the texts of paths that it keeps, bytes. */
  readonly watchPathsKeptBytesMax: number;
  /** Number of expired sessions that are closed at a time. */
  readonly expiriesPerBeatMin: number;
  /** The same for a beat that is late. */
  readonly expiriesPerBeatMax: number;
  /** Number of containers and TTL znodes that are checked at a time. */
  readonly containersSeenPerBeat: number;
  /** Number of those that are deleted at a time. */
  readonly containersDeletedPerBeat: number;
  /** Number of comparisons of identities with entries of an ACL that are made without a cache. */
  readonly aclComparisonsMax: number;
  /** Length up to which an ACL is searched instead of indexed. */
  readonly aclSearchedEntriesMax: number;
  /** Number of ACLs whose permissions are cached for a client. */
  readonly aclResultsMax: number;
  /** Number of identities whose permissions are cached for an indexed ACL. */
  readonly aclMatchedIdsMax: number;
  /** Number of znodes of a snapshot that are added to the index together. */
  readonly loadBatchZnodes: number;
  /** Number of children from which on a znode is a candidate for the longest list. */
  readonly largeParentChildrenMin: number;
  /**
   * Size from which a log group is written before the end of the turn if the disk is idle, bytes.
   */
  readonly logEarlyGroupBytes: number;
  /** Size above which a group needs no allocated blocks, bytes. */
  readonly logLongGroupBytes: number;
  /** Size of the zeros that are written ahead of the records at a time, bytes. */
  readonly logZerosBytes: number;
  /** Number of logs before the newest snapshot that the chain keeps. */
  readonly chainReplacedLogsMax: number;
  /** Size of the window through which logs and snapshots are read, bytes. */
  readonly readWindowBytes: number;
  /** Number of records of a log that are verified one by one, before the others in runs. */
  readonly logScalarRecords: number;
  /** Number of written bytes after which a snapshot is synced. See also `HistoryTakeover`. */
  readonly snapshotUnsyncedBytesMax: number;
  /** Step in which an incomplete item of a leader's snapshot is extended, bytes. */
  readonly snapshotPartialStepBytes: number;
  /** Size of the buffer that a link between members keeps while no packet is incomplete, bytes. */
  readonly packetKeptBytesMax: number;
  /** Size of the blocks that recent transactions share, bytes. */
  readonly recentBlockBytes: number;
  /** Number of a leader's unanswered rounds of pings. Further syncs share the next round. */
  readonly quorumRoundsUnderWayMax: number;
  /** Number of answered requests whose sizes a learner removes together. */
  readonly forwardedSizesKeptMax: number;
  /** Cost of a slice of one of Keeper's reads. */
  readonly keeperSliceUnits: number;
  /** Size up to which one of Keeper's multiReads is decoded at once, bytes. */
  readonly keeperShortRequestBytes: number;
}

/** The defaults. */
export const defaultThresholds: Thresholds = {
  // About half a millisecond.
  longListChildrenMin: 8192,
  // Small, because the first parts run before V8 has compiled them.
  longListPartNames: 512,
  longListBlockNames: 1024,
  longListsMax: 8,
  longListKeptMs: 1000,
  // About half a millisecond.
  childPageBytes: 128 * 1024,
  turnMs: 2,
  // Replies of 2.5 MB.
  turnUnits: 10_000,
  // About a thousand watches, one millisecond.
  longTurnUnits: 1000,
  shortReplyBytes: 4096,
  // Four lost packets in a row.
  stuckMsMax: 5000,
  stuckStepMsMax: 250,
  longReadDeferredMax: 32,
  passedReadsMax: 8,
  // About a thousand watches, less than a millisecond.
  watchPartBytes: 24 * 1024,
  backlogBytesMax: 131_072,
  backlogKeptBytesMax: 512,
  deferredKeptBytesMax: 64 * 1024,
  spareOutboxesMax: 256,
  spareOutboxBytesMax: 256 * 1024,
  largeOutboxBytesMax: 2 * 1024 * 1024,
  spareChangeRecordsMax: 4096,
  closedConnectionsPerTurn: 16,
  closedWatchesPerTurn: 2000,
  watchesKeptMax: 16_384,
  watchPathsKeptBytesMax: 4 * 1024 * 1024,
  // Each is a transaction and a closed connection, together about 0.1 ms, and other clients often
  // wait for two beats.
  expiriesPerBeatMin: 8,
  expiriesPerBeatMax: 25,
  containersSeenPerBeat: 10_000,
  containersDeletedPerBeat: 100,
  aclComparisonsMax: 16,
  aclSearchedEntriesMax: 16,
  aclResultsMax: 10_000,
  aclMatchedIdsMax: 1000,
  // Their buckets fit into the processor's first cache.
  loadBatchZnodes: 128,
  largeParentChildrenMin: 1000,
  // One durable write has room for it.
  logEarlyGroupBytes: 48 * 1024,
  logLongGroupBytes: 32 * 1024,
  // Few enough that no group waits long.
  logZerosBytes: 256 * 1024,
  chainReplacedLogsMax: 256,
  readWindowBytes: 1024 * 1024,
  // Short logs do not pay for compiling WebAssembly.
  logScalarRecords: 1000,
  snapshotUnsyncedBytesMax: 8 * 1024 * 1024,
  snapshotPartialStepBytes: 4096,
  packetKeptBytesMax: 64 * 1024,
  recentBlockBytes: 256 * 1024,
  quorumRoundsUnderWayMax: 32,
  forwardedSizesKeptMax: 4096,
  // About a quarter of a millisecond.
  keeperSliceUnits: 512,
  keeperShortRequestBytes: 32 * 1024,
};
