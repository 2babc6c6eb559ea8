import type { ProcessorTimes } from './processor-times.ts';

/** Measures how many cores are available for the sockets of clients and the engine. */
export class CoreMeter {
  readonly #read: () => ProcessorTimes;
  #last: ProcessorTimes | null = null;

  constructor(read: () => ProcessorTimes) {
    this.#read = read;
  }

  /**
   * Returns the cores that some threads have used since the last call, plus the idle ones that the
   * process may use. Moving work between these threads does not change it. 0 at the first call.
   *
   * @param load the sum of their loads, which includes the time that they have waited for a core
   */
  usableCores(load: number): number {
    const last = this.#last;
    const now = this.#read();
    this.#last = now;
    if (last === null) return 0;
    const durationMs = now.timeMs - last.timeMs;
    const used = (now.processMs - last.processMs) / durationMs;
    const idle = (now.idleMs - last.idleMs) / durationMs;
    return Math.min(load, used) + Math.min(idle, now.quotaCores - used);
  }
}
