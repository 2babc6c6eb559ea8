/** A line at the cursor of the terminal, which later output replaces. */
import { fstatSync } from 'node:fs';

let isShown = false;
let clearedMs = 0;

/** Whether there is a terminal for the line. In a pipeline, it belongs to the last command. */
export function hasStatusLine(): boolean {
  const { stdout, stderr, env } = process;
  return stderr.isTTY && env.TERM !== 'dumb' && (stdout.isTTY || fstatSync(stdout.fd).isFile());
}

/** Replaces the line. It is cut to the width of the terminal, since a wrapped one would stay. */
export function showStatus(text: string): void {
  process.stderr.write(`\r${text.slice(0, (process.stderr.columns || 80) - 1)}${eraseRest}`);
  isShown = true;
}

/** Removes the line. Call it before any other output. */
export function clearStatus(): void {
  if (isShown) process.stderr.write(`\r${eraseRest}`);
  isShown = false;
  clearedMs = performance.now();
}

/** Returns the time of the last other output, by `performance.now`; 0 before the first. */
export function lastOutputMs(): number {
  return clearedMs;
}

const eraseRest = '\x1b[K';
