import { serverLimits } from '../base/limits.ts';

/**
 * The number of new sockets that may wait for an I/O thread: as many as it has started lately.
 * A fast thread needs several to stay busy. A throttled one would start them after their clients
 * have left, and only the engine's thread can drop those cheaply.
 */
export class SocketWindow {
  /** The number of starts when the previous period and the current one began. */
  #previous = 0;
  #current = 0;
  #periodEndMs = 0;

  /** @param startCount the number of sockets that the thread has started so far; it may wrap */
  sizeAt(nowMs: number, startCount: number): number {
    const { least, most, periodMs } = serverLimits.tlsArrivals.perThread;
    if (nowMs >= this.#periodEndMs) {
      this.#previous = this.#current;
      this.#current = startCount;
      this.#periodEndMs = nowMs + periodMs;
    }
    return Math.min(Math.max(least, (startCount - this.#previous) | 0), most);
  }
}
