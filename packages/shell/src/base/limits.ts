/** The limits of the shell. */
export const shellLimits = {
  /** Reads in flight while a subtree is walked. */
  concurrentReadsMax: 100,
  /** Size of a multi of `deleteall`: half the default `jute.maxbuffer`, with room for a chroot. */
  deleteBatchBytesMax: 524_288,
  /** Memory for a subtree that is copied, compared or exported, and size of an imported file. */
  subtreeBytesMax: 268_435_456,
  /** Candidates that Tab lists. */
  candidatesMax: 200,
  /** Time for a request behind Tab, during which keys have no effect. */
  completionTimeoutMs: 5000,
  /** Sessions or locks that the admin server is asked for. */
  rowsMax: 1000,
  /** Deeper JSON is shown as it is, because its indentation would grow quadratically. */
  jsonDepthMax: 32,
  /** Texts with more added and removed lines are only reported as different. */
  diffLinesMax: 2000,
  /** Messages that are kept while an editor has the terminal. Older ones are dropped. */
  heldMessagesMax: 100,
} as const;
