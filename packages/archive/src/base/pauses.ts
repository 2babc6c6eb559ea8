/**
 * Lets long work give way to the event loop, so that the pings of a session leave meanwhile. A
 * process has one pacer. Without it, as in the simulator, no work pauses.
 */
import { archiveLimits } from './limits.ts';

/** The clock and the event loop of a process. */
export interface Pacer {
  nowMs(): number;
  /** Resolves after timers and sockets have had their turn. */
  pause(): Promise<void>;
}

let pacer: Pacer | undefined;
let dueMs = 0;

/** Sets or removes the pacer of this process. */
export function setPacer(next: Pacer | undefined): void {
  pacer = next;
  dueMs = 0;
}

/** A loop over the data has the line `if (isPauseDue()) await pause();`. */
export function isPauseDue(): boolean {
  return pacer !== undefined && pacer.nowMs() >= dueMs;
}

/** Gives way to the event loop. */
export async function pause(): Promise<void> {
  await pacer?.pause();
  dueMs = (pacer?.nowMs() ?? 0) + archiveLimits.sliceMs;
}
