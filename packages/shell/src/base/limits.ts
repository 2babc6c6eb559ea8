/** The limits of the shell. */
export const shellLimits = {
  /** Reads in flight for the table of `ls -l`. */
  concurrentReadsMax: 100,
  /** Size of an imported file, after decompression. V8 has no longer strings. */
  importBytesMax: 524_288_000,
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
