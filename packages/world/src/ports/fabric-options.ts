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
  /**
   * Whether senders repeat a lost packet as Linux does: data after 200 ms and a round trip, a SYN
   * after a second, and each further time after twice as long. Each direction of each stream has
   * its own timer. Default: bytes arrive as soon as their direction is unblocked.
   */
  readonly backsOff?: boolean;
}

/** Faults that depend on more than the two hosts. */
export interface Obstacles {
  /**
   * Decides the outcome of a dial. `lost`: nothing answers. `proxied`: it opens, and is closed at
   * once if nothing listens. An error code ends it at once.
   */
  onDial(from: string, to: string, port: number): 'open' | 'lost' | 'proxied' | `E${string}`;
  /** Returns the error code with which a host cannot listen; null when it can. */
  onListen(host: string, port: number): string | null;
  /**
   * Whether a packet arrives. Those behind it wait, as in TCP.
   *
   * @param bytes 0 for the end of the stream
   * @param openedMs when its stream was opened
   */
  passes(from: string, to: string, port: number, bytes: number, openedMs: number): boolean;
}
