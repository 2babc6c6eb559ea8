/** The limits that are part of the contract. */
export const apiLimits = {
  /** Names in a page of children. */
  childrenPageMax: 10_000,
  /** Names in a page of children with their stats. */
  statsPageMax: 1000,
  /** Operations in a multi. */
  multiOperationsMax: 1000,
  /** Znodes that a recursive delete removes without `inParts`. */
  deletedZnodesMax: 100_000,
  /** Length of the body of an import, bytes. */
  importBytesMax: 16_777_216,
  /** Znodes in an import. */
  importZnodesMax: 100_000,
  /** Changes in a page. */
  changesPageMax: 1000,
  /** Paths that a preview or a report lists of each kind. The others are only counted. */
  listedPathsMax: 100,
  /** The part of each of these values that the preview of an import shows: a few lines. */
  shownValueBytesMax: 256,
  /** Holders, and waiters, that a lock lists. The others are only counted. */
  contendersMax: 100,
  /** Length up to which the data of a lock node is shown as its label, bytes. */
  lockLabelBytesMax: 100,
  /** Length up to which the data of a lock node is read, and that of a name in it, bytes. */
  lockDataBytesMax: 1024,
  /** Length up to which binary data is made readable, bytes. */
  readableBytesMax: 256 * 1024,
  /** Levels of inner messages of Protocol Buffers that are decoded. */
  protobufDepthMax: 16,
  /** Data with a higher number of a field is more likely no message of Protocol Buffers. */
  protobufFieldNumberMax: 2047,
} as const;
