/** The timeouts of a session, as in ZooKeeper's `ClientCnxn.java`, in ms. */
export interface Timing {
  /** The connection is dropped after this time without a message: 2/3 of the session timeout. */
  readonly readTimeoutMs: number;
  /**
   * Time limit for dialing and the handshake: the session timeout divided by the number of servers.
   */
  readonly connectTimeoutMs: number;
  /**
   * The session expires after this time without a message of any server, and without an accepted
   * connection: 4/3 of the session timeout.
   */
  readonly expirationTimeoutMs: number;
  /** A ping is sent after this time without a request. */
  readonly pingIdleMs: number;
  /**
   * After this time without a write, the leader may expire the session before it hears of the next
   * one: 3/4 of the session timeout. With any `tickTime`, members report their sessions at least
   * four times in a timeout.
   */
  readonly unsentMsMax: number;
}

/** Derives the timeouts from the session timeout and the number of servers. */
export function timingOf(sessionTimeoutMs: number, servers: number): Timing {
  const readTimeoutMs = Math.floor((sessionTimeoutMs * 2) / 3);
  return {
    readTimeoutMs,
    connectTimeoutMs: Math.floor(sessionTimeoutMs / Math.max(1, servers)),
    expirationTimeoutMs: Math.floor((sessionTimeoutMs * 4) / 3),
    pingIdleMs: pingIdleMs(readTimeoutMs),
    unsentMsMax: Math.floor((sessionTimeoutMs * 3) / 4),
  };
}

/**
 * Half of the read timeout, at most 10 s. If that is longer than a second, one second less, which
 * leaves time for another ping.
 */
function pingIdleMs(readTimeoutMs: number): number {
  const half = Math.max(1, Math.floor(readTimeoutMs / 2));
  return half <= 1000 ? half : Math.min(10_000, Math.max(1001, half - 1000));
}
