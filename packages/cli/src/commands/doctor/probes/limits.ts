/** The limits of the doctor's measurements. */
export const probeLimits = {
  /** Time for a connection or an HTTP response. */
  timeoutMs: 5000,
  /** Members that are asked: as many as there are ids. */
  membersMax: 255,
  /** Synced appends to the log disk, their size, and the time after which no more are started. */
  syncCount: 200,
  syncBytes: 4096,
  syncsMsMax: 5000,
  /** Time between two looks at a log that is behind its server. */
  logIntervalMs: 500,
  /** Ended sessions that are fetched from a member. */
  endedSessionsMax: 10_000,
} as const;
