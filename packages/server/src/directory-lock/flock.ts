import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

/**
 * Takes the flock(2) of a directory. Node.js lacks that call, so the program `flock` makes it on an
 * inherited descriptor. The lock belongs to the open file, and outlives the program.
 *
 * @returns the descriptor, whose closing ends the lock; null when the program is missing or fails
 */
export function tryFlock(directory: string): number | 'taken' | null {
  const descriptor = openSync(directory, 'r');
  const { status, stderr } = spawnSync('flock', ['-n', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', descriptor],
  });
  if (status === 0) return descriptor;
  closeSync(descriptor);
  // BusyBox also exits with 1 after an error, but then it prints a message.
  return status === 1 && stderr.length === 0 ? 'taken' : null;
}
