import { fstatSync } from 'node:fs';

/** Interval between checks of the parent, ms. */
const pollIntervalMs = 200;

/**
 * Calls `onGone` when the parent has exited: when the pipe to standard input ends, when this
 * process has a new parent, or when the process `pid` does not exist any more. The watch lasts
 * until `process.exit`, so the call may be repeated.
 *
 * @param pid another process to watch, for a start through an intermediate program; null for none
 */
export function watchParent(onGone: () => void, pid: number | null): void {
  const parent = process.ppid;
  setInterval(() => {
    if (process.ppid !== parent || (pid !== null && !isAlive(pid))) onGone();
  }, pollIntervalMs);
  // The parent may have a pipe open. A terminal or a file says nothing about it.
  if (!isPipe(0)) return;
  for (const event of ['end', 'close', 'error']) process.stdin.on(event, onGone);
  // Reads and ignores the input, since only reading detects its end.
  process.stdin.resume();
}

function isPipe(descriptor: number): boolean {
  try {
    const stat = fstatSync(descriptor);
    return stat.isFIFO() || stat.isSocket();
  } catch {
    // The descriptor is closed.
    return false;
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // The process exists and belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
