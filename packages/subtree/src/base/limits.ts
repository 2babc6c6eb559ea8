/** The limits of plans. */
export const subtreeLimits = {
  /** Estimated memory of a znode in a plan, besides its path and its data. */
  znodeOverheadBytes: 500,
  /** Number of znodes at which one plan of a series ends, and their estimated memory. */
  planZnodesMax: 4000,
  planBytesMax: 2_097_152,
  /**
   * Estimated memory up to which a series is kept after its check. A longer one is planned again.
   */
  keptSeriesBytesMax: 33_554_432,
  /** Number of writes at which a part of a plan that is not atomic ends. */
  partWritesMax: 1000,
  /**
   * Size of a part of a series. A shell may not know that its servers take less than the default.
   */
  partBytesMax: 262_144,
  /** Number of trials in flight. */
  trialsMax: 64,
  /** Number of further writes with which a plan advances numbers that it cannot `raise`. */
  stepsMax: 100_000,
  /** Characters outside of strings in a line of an export. Each can become an object. */
  lineStructureMax: 262_144,
} as const;
