/** The limits of backups, restores and history. */
export const archiveLimits = {
  /** Size of a compressed log file after decompression, which takes place in memory. */
  unpackedLogBytesMax: 2_147_483_647,
  /** Size and distance of the samples of a log's zeros, from 8 MB behind its last record on. */
  tailSampleBytes: 512,
  tailSampleDistanceBytes: 1_048_576,
  /** Estimated memory of the znodes of a `Subtree`. */
  subtreeBytesMax: 2_147_483_648,
  /** Size of values that are compared by keys or lines, unless the user asks for more. */
  comparedBytesMax: 262_144,
  /** Size of a gzip value after decompression. A larger one is treated as binary data. */
  unpackedValueBytesMax: 16_777_216,
  /** Nesting of JSON. Deeper values are treated as text. */
  jsonDepthMax: 64,
  /** Added and removed lines that a comparison searches for. Its time grows with their square. */
  lineEditsMax: 2000,
  /** Time for which a reader works before it gives way to the event loop. */
  sliceMs: 20,
  /** Estimated memory of the paths that are sorted together, as one part of an index. */
  indexPartBytesMax: 8_388_608,
  /** Size of an index. A log that needs more has none, and is scanned for each query. */
  indexBytesMax: 67_108_864,
  /** No index is written to a disk with less free space. */
  indexDiskFreeBytesMin: 268_435_456,
  /** Number and estimated memory of the znodes that one read of a level returns with theirs. */
  levelsMax: 1000,
  levelsBytesMax: 8_388_608,
  /** Size of the neighbouring records that a search reads together. Larger ones are read singly. */
  neighbourBytesMax: 1_048_576,
  /** Logs whose indexes a search keeps in memory. */
  indexesInMemoryMax: 4,
  /** Transactions whose old data is looked up together, and their estimated memory. */
  batchLengthMax: 32_768,
  batchBytesMax: 33_554_432,
  /** Old data of one batch. Further data is reported as unknown. */
  oldDataBytesMax: 536_870_912,
  /** Ephemerals that a query follows in logs that do not list their deletions. */
  followedEphemeralsMax: 4_000_000,
  /** Estimated memory of the changes that a repair sorts at once: those of about 10,000 znodes. */
  sortedBytesMax: 8_388_608,
  /** The temporary file of a repair leaves this much of its disk free: two new logs of a server. */
  scratchDiskFreeBytesMin: 134_217_728,
  /** Number of earlier values of a znode in which an undo looks for the one that has returned. */
  takenBackValuesMax: 100,
  /** Number of logs that are searched for a wrapped counter, when a digest differs. */
  wrapSearchLogsMax: 4,
  /** Size of a snapshot that may have only sessions and the znodes of an empty tree. */
  emptySnapshotBytesMax: 33_554_432,
  /** Assumed limit for the difference between the clocks of two members. */
  clockSkewMsMax: 60_000,
  /** Times may go back by this much, as between two leaders, and still name one point. */
  clockStepMsMax: 1000,
} as const;

/** The limits of stores and archivers. */
export const backupLimits = {
  /** A segment ends with the transaction that takes it beyond this size. */
  segmentBytesMax: 4_000_000,
  /** Size of an object that is read into memory, before and after decompression. */
  objectBytesMax: 300_000_000,
  /** Size of a JSON document, such as `repository.json`. */
  documentBytesMax: 4_194_304,
  /** Number of segments that are fetched at the same time. */
  fetchesMax: 20,
  /** Size of the parts in which a member's files are read. */
  chunkBytes: 65_536,
  /** Number of znodes whose creation is compared with the store, if the logs do not decide. */
  comparedZnodesMax: 1000,
  /** The spool does not grow while its disk has less free space. */
  spoolDiskFreeBytesMin: 1_000_000_000,
  /** A backup of up to this age is current, however short the interval of its archiver is. */
  ageLimitMsMin: 60_000,
  /** No drill is overdue within this time, however short the interval of drills is. */
  drillLimitMsMin: 3_600_000,
  /** Another member may drill when the one that has begun has been silent for this time. */
  drillTurnMs: 180_000,
  /** Number of entries in `drills/` that a prune leaves, so that a slow member reuses no key. */
  drillEntriesKept: 100,
  /** A store of up to this age at the first drill of a server gets the default period. */
  newStoreMs: 86_400_000,
  /**
   * Archivers replace a line whose end is damaged by a new one. If the damaged line has itself
   * replaced another, they wait until it has this age: each line costs a full backup, and a store
   * that damages every object would get one in every minute.
   */
  damagePauseMs: 86_400_000,
  /** Time between an archiver's checks for the call of a restore, unless its interval is less. */
  callCheckMsMax: 5000,
  /** A restore waits for two such checks, and for this time. */
  callGraceMs: 2000,
  /** Time between two checks of a restore for an answer. */
  answerCheckMs: 500,
} as const;

/** The limits of the stores in a folder and in S3. */
export const storeLimits = {
  /** An attempt of a request to S3 fails when its connection is idle for this time. */
  silenceMsMax: 15_000,
  /** A download from S3 fails when this many attempts in a row break off without a new byte. */
  downloadAttemptsMax: 3,
  /** An upload in parts fails when this many attempts have met the write of another member. */
  uploadAttemptsMax: 3,
  /** Size of the parts of an upload. S3 allows 10,000 parts of at least 5 MiB. */
  partBytes: 5_242_880,
  /** Number of keys in one answer of S3. */
  keysPerPageMax: 1000,
  /** An archiver takes its folder for down when a call has not returned within this time. */
  folderSilenceMsMax: 30_000,
  /** The lowest speed of a folder's sync, by which a large object gets more time. */
  folderBytesPerMsMin: 1000,
  /** A temporary file in a folder is removed when it has not changed for this time. */
  temporaryFileAgeMsMax: 3_600_000,
} as const;
