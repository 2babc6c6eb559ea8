/** The signals and the parent of a process that runs until it is stopped. */
import { isatty } from 'node:tty';
import { cliLimits } from './limits.ts';

/** The variable that makes a child process of `meerkat` stop when its parent has ended. */
export const endsWithParent = { npm_lifecycle_event: 'meerkat-child' } as const;

const ignored: NodeJS.Signals[] = [];
let hangUpMs = Number.NEGATIVE_INFINITY;

/** The signals that `ignoreSignals` has made harmless. */
export const ignoredSignals: readonly NodeJS.Signals[] = ignored;

/**
 * Keeps the process running after the signals that operators send to daemons. Without a listener,
 * SIGUSR1 opens Node's debugger, and the others end the process.
 */
export function ignoreSignals(): void {
  // Windows has only SIGHUP, and ends the process after it in any case.
  if (process.platform === 'win32') return;
  ignored.push('SIGQUIT', 'SIGUSR1', 'SIGUSR2');
  for (const signal of ignored) process.on(signal, () => {});
  // Node undoes the ignoring of `nohup`. But `nohup` also takes both outputs off the terminal.
  if (isatty(1) || isatty(2)) return;
  ignored.push('SIGHUP');
  process.on('SIGHUP', () => {
    hangUpMs = performance.now();
  });
}

/** Whether npx has started this very command. A script that npx runs passes its variables on. */
export function isRunByNpx(): boolean {
  const { npm_lifecycle_event: event, npm_lifecycle_script: script = '' } = process.env;
  return event === 'npx' && /^['"]?(\S*[\\/])?meerkat(\.m?js)?['"]?(\s|$)/.test(script);
}

/**
 * Takes the end of the parent for SIGTERM, under npx and with `endsWithParent`. npx puts a shell
 * between itself and this process, and a signal to npx ends that shell and goes no further. A
 * hang-up ends both even under `nohup`, so it does not count.
 */
export function followParent(): void {
  const isChild = process.env.npm_lifecycle_event === endsWithParent.npm_lifecycle_event;
  if (!isChild && !isRunByNpx()) return;
  const parent = process.ppid;
  const stop = (): void => {
    if (!isChild && performance.now() - hangUpMs < cliLimits.hangUpMs) return;
    if (!isChild) console.error('Meerkat stops, because npx has started it and has ended.');
    process.kill(process.pid, 'SIGTERM');
  };
  const watch = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(watch);
    // The listener of a signal that has already arrived runs first.
    setImmediate(stop);
  }, 100);
  watch.unref();
}
