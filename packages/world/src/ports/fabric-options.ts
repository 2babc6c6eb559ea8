/** How the network between members behaves. */
export interface PeerFabricOptions {
  /** Minimum and maximum latency, ms. */
  readonly latencyMs: readonly [number, number];
  /** Size of a sender's socket buffer, bytes. */
  readonly systemBytesMax: number;
  /** Time until the ends of a broken stream notice it, ms. Default: random, below a second. */
  readonly resetMs?: number;
  /** Interval in which a blocked dial is repeated, like a SYN, ms. Default: it times out. */
  readonly redialMs?: number;
}
