import { setTimeout as delay } from 'node:timers/promises';
import { memberChangeLimits } from './limits.ts';

/** Asks at least once, and until the answer is yes. Returns false when the time is over. */
export async function poll(timeoutMs: number, isDone: () => Promise<boolean>): Promise<boolean> {
  const deadlineMs = performance.now() + timeoutMs;
  while (!(await isDone())) {
    if (performance.now() >= deadlineMs) return false;
    await delay(memberChangeLimits.pollIntervalMs);
  }
  return true;
}
