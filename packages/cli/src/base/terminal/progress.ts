import { bytesText, counted } from '@meerkat/api/text';
import type { Phase, PhaseObserver } from '@meerkat/archive';
import { allowCollections, SecondTree } from '@meerkat/server/offline';
import { hasStatusLine, lastOutputMs, showStatus } from './status-line.ts';

/** Returns an observer that shows phases in the status line; a silent one without a terminal. */
export function terminalProgress(): PhaseObserver {
  return hasStatusLine() ? progressLines(showStatus, () => performance.now()) : () => {};
}

/**
 * The same for a command that is mostly quick, and prints as it goes. The line appears after two
 * seconds without output.
 *
 * @param waits whether the command also waits for others, and has no prompt that a timer would hide
 */
export function lateProgress(waits = false): PhaseObserver {
  if (!hasStatusLine()) return () => {};
  const nowMs = () => performance.now();
  const late = lateLines(showStatus, () => nowMs() - lastOutputMs());
  if (waits) setInterval(late.onTimer, redrawMs).unref();
  return progressLines(late.show, nowMs);
}

/** Holds lines back until a command has been silent for two seconds, and then adds that time. */
export function lateLines(
  show: (line: string) => void,
  silentMs: () => number,
): { show: (line: string) => void; onTimer: () => void } {
  let text: string | undefined;
  const onTimer = (): void => {
    const seconds = Math.floor(silentMs() / 1000);
    if (text !== undefined && seconds >= lateSeconds) show(`${text} (${seconds} s)`);
  };
  const showLate = (line: string): void => {
    text = line;
    onTimer();
  };
  return { show: showLate, onTimer };
}

/**
 * Returns an observer for a command that builds a tree, perhaps beside a server. It ends the work
 * with a `MemoryShortError` before the kernel would kill both.
 */
export function secondTreeProgress(show: PhaseObserver = terminalProgress()): PhaseObserver {
  allowCollections();
  const tree = new SecondTree();
  return (phase, done) => {
    show(phase, done);
    if (phase.isLoading) tree.check();
  };
}

/**
 * Returns an observer that describes each new phase at once, and its progress ten times a second.
 * It needs no timer, which could not fire while a snapshot is read.
 */
export function progressLines(show: (line: string) => void, nowMs: () => number): PhaseObserver {
  const startsMs = new WeakMap<Phase, number>();
  let shown = { name: '', timeMs: 0 };
  return (phase, done) => {
    const timeMs = nowMs();
    const startMs = startsMs.get(phase) ?? timeMs;
    startsMs.set(phase, startMs);
    if (phase.name === shown.name && timeMs - shown.timeMs < redrawMs) return;
    shown = { name: phase.name, timeMs };
    show(progressText(phase, done, timeMs - startMs));
  };
}

const redrawMs = 100;
const lateSeconds = 2;
/** The speed of a shorter time says too little about the rest. */
const estimateAfterMs = 1000;

function progressText({ name, unit, total }: Phase, done: number, elapsedMs: number): string {
  if (unit === undefined) return name;
  const amount = (count: number) => (unit === 'byte' ? bytesText(count) : counted(count, unit));
  if (!total || done > total) return `${name}: ${amount(done)}`;
  const share = `${name}: ${Math.floor((100 * done) / total)}% of ${amount(total)}`;
  if (elapsedMs < estimateAfterMs || done === 0 || done === total) return share;
  const seconds = Math.ceil((elapsedMs * (total - done)) / done / 1000);
  return `${share}, ${seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`} left`;
}
