import type { Channel } from '../recording/events.ts';
import type { Moment } from '../recording/recording.ts';

/** Simulated time per real time. `auto` runs until something happens, then shows it slowly. */
export type Speed = number | 'auto';

/** The speeds that the page offers. */
export const speeds: readonly Speed[] = ['auto', 1 / 200, 1 / 50, 1 / 20, 1 / 5, 1, 5, 20];

/** The speed of `auto` at a moment: every visible message travels for at least 0.4 s. */
export function eventSpeed({ inFlight }: Moment, hidden: readonly Channel[]): number {
  let speed = idleSpeed;
  for (const { channel, timeMs, arrivesMs, count } of inFlight) {
    // A burst of thousands of writes would take minutes.
    if (!hidden.includes(channel))
      speed = Math.min(speed, (count * (arrivesMs - timeMs)) / travelMs);
  }
  return speed;
}

/** Timeouts pass as in reality, and a user who reads does not use up the recording. */
const idleSpeed = 1;
const travelMs = 400;
