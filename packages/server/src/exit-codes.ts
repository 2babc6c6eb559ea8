/** The exit codes of the process, the same as in ZooKeeper (`ExitCode.java`). */
export const ExitCode = {
  /** Stopped by a signal. */
  ok: 0,
  /** A runtime error. */
  unexpected: 1,
  /** Invalid arguments or configuration. */
  invocation: 2,
  /** The data directory is damaged, missing, or in use by another server. */
  dataDirectory: 3,
  /** The admin server did not start. */
  adminServer: 4,
  /** A required snapshot could not be written. Not used. */
  snapshot: 10,
  /** A commit without a proposal. Not used. */
  unmatchedCommit: 12,
  /** An invalid packet between members. Not used. */
  quorumPacket: 13,
  /** The election port cannot be opened. */
  quorumPort: 14,
} as const;

/** One of the exit codes. */
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];
