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
};
