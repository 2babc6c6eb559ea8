/** The division of a member's memory (`docs/reference/limits.md`). */
export const memoryLimits = {
  /**
   * The quota is this fraction of the limit, less `idleBytes`. Version 0.6 warned at this fraction,
   * so data that it gave no warning for is within the quota.
   */
  dataShare: 0.7,
  /** The least memory of a server without its data, bytes. */
  idleBytes: 33_554_432,
  /** The reserve above the quota, as a fraction of it. */
  reserveShare: 0.0625,
  /**
   * A write that adds at most this much may use the reserve, as for the parent of a lock, bytes.
   */
  smallWriteBytes: 4096,
  /** In the reserve, a session has to leave this multiple of its ephemerals to the others. */
  ephemeralWeight: 16,
  /** The fraction of the limit for watches, and that for sessions. */
  clientShare: 0.25,
  /** The same for unread replies. */
  queueShare: 0.125,
  /** The same for pending transactions, and for those that are kept for learners. */
  transactionShare: 0.03125,
  /** The same for the requests of a connection that wait for its writes. */
  deferredShare: 0.002,
  /** Estimated size of a session, and of a connection, bytes. */
  sessionBytes: 1024,
  connectionBytes: 6144,
} as const;
