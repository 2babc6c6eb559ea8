// Protects a trial from other work on the machine, and notices the delays that remain.
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';

const intervalMs = 100;

/**
 * Puts the processes of this trial before others, such as those of a trial that starts. It has no
 * effect without root, or if Linux does not schedule them as a group (see sched(7)).
 */
export async function raisePriority() {
  await writeFile('/proc/self/autogroup', '-15').catch(() => {});
}

/**
 * Sleeps and syncs a file in turns, as a member does, until the process ends.
 * @param {string} directory on the members' disk
 * @returns {Promise<() => number>} gives the longest wait for processor and disk so far, in ms
 */
export async function watchStalls(directory) {
  const file = await open(join(directory, 'stalls'), 'as');
  let longestMs = 0;
  const watch = async () => {
    for (;;) {
      const dueMs = performance.now() + intervalMs;
      await delay(intervalMs);
      await file.write('.');
      longestMs = Math.max(longestMs, performance.now() - dueMs);
    }
  };
  void watch();
  return () => Math.round(longestMs);
}
