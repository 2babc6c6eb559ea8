import { fstatSync } from 'node:fs';
import type { Readable } from 'node:stream';

/** Access to the parent process, replaced in tests. */
export interface ParentView {
  /** The current parent's process id, which changes when the parent exits. */
  ppid(): number;
  /** Whether a process exists. */
  isAlive(pid: number): boolean;
  /**
   * Standard input when it is a pipe, which the parent may have open; null for a terminal or a
   * file.
   */
  readonly input: Readable | null;
}

/** The parent of this process. */
export const parentOfThisProcess: ParentView = {
  ppid: () => process.ppid,
  isAlive,
  get input() {
    return isPipe(0) ? process.stdin : null;
  },
};

/** Interval between checks of the parent, ms. */
const pollIntervalMs = 200;

/**
 * Calls `onGone` once when the parent has exited: when the pipe to standard input ends, when this
 * process has a new parent, or when the process `pid` does not exist any more.
 *
 * @param pid another process to watch, for a start through an intermediate program; null for none
 * @returns a function that stops watching
 */
export function watchParent(
  onGone: () => void,
  pid: number | null,
  view: ParentView = parentOfThisProcess,
): () => void {
  const parent = view.ppid();
  const { input } = view;
  let isOver = false;
  const timer = setInterval(() => {
    if (view.ppid() !== parent || (pid !== null && !view.isAlive(pid))) gone();
  }, pollIntervalMs);
  for (const event of ['end', 'close', 'error']) input?.on(event, gone);
  // Reads and ignores the input, since only reading detects its end.
  input?.resume();
  return stop;

  function gone(): void {
    if (isOver) return;
    stop();
    onGone();
  }

  function stop(): void {
    isOver = true;
    clearInterval(timer);
    input?.pause();
  }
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
