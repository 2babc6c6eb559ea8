/** The limits of backups, restores and history. */
export const archiveLimits = {
  /** Length of a path or value in a snapshot. The writer's `jute.maxbuffer` is not known. */
  itemBytesMax: 268_435_456,
  /** Size of a compressed log file after decompression, which takes place in memory. */
  unpackedLogBytesMax: 2_147_483_647,
  /** Estimated memory of the znodes of a `Subtree`. */
  subtreeBytesMax: 2_147_483_648,
  /** Assumed limit for the difference between the clocks of two members. */
  clockSkewMsMax: 60_000,
} as const;

/** The limits of stores and archivers. */
export const backupLimits = {
  /** A segment ends with the transaction that takes it beyond this size. */
  segmentBytesMax: 4_000_000,
  /** Size of an object that is read into memory, before and after decompression. */
  objectBytesMax: 300_000_000,
  /** Number of segments that are fetched at the same time. */
  fetchesMax: 20,
  /** Size of the parts in which a snapshot is read. */
  chunkBytes: 65_536,
  /** The spool does not grow while its disk has less free space. */
  spoolDiskFreeBytesMin: 1_000_000_000,
} as const;
