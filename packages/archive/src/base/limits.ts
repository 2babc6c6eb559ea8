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
