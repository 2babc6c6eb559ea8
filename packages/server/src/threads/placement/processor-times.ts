import { availableParallelism, cpus } from 'node:os';
import { controlGroup, type ReadText, readText } from '../../base/control-group.ts';

/**
 * Asks the operating system about the processor.
 *
 * @param read returns the text of a file, or an empty one if it cannot be read
 */
export function readProcessorTimes(read: ReadText = readText): ProcessorTimes {
  const { user, system } = process.cpuUsage();
  return {
    timeMs: performance.now(),
    processMs: (user + system) / 1000,
    idleMs: idleMs(read),
    quotaCores: quotaCores(read),
  };
}

/** The number of cores that this process can keep busy, at least 1. */
export function usableCoreCount(read: ReadText = readText): number {
  return Math.max(1, Math.floor(coreShareReader(read)()));
}

/**
 * Returns a function for the cores that this process may use, which can be a fraction. It follows a
 * changed quota. `availableParallelism` ignores or misreads the quota of a container.
 */
export function coreShareReader(read: ReadText = readText): () => number {
  const cores = idleMsByCore(read)?.length ?? availableParallelism();
  return () => Math.min(cores, quotaCores(read));
}

/** Counters of processor time at one moment. */
export interface ProcessorTimes {
  readonly timeMs: number;
  /** The time of all threads of this process. */
  readonly processMs: number;
  /** The idle time of the cores on which this process may run. */
  readonly idleMs: number;
  /** The limit of the container or the systemd unit; Infinity without one. */
  readonly quotaCores: number;
}

/** The unit of /proc/stat, fixed by the interface of Linux. */
const tickMs = 10;

/** On Linux, `cpus` would read a file for each core, and count waiting for a disk as work. */
function idleMs(read: ReadText): number {
  const times = idleMsByCore(read) ?? cpus().map(({ times }) => times.idle);
  return times.reduce((sum, ms) => sum + ms, 0);
}

/** The idle time of each core on which this process may run; null without the files of Linux. */
function idleMsByCore(read: ReadText): number[] | null {
  const mask = /^Cpus_allowed:\s*([\da-f][\da-f,]*)/m.exec(read('/proc/self/status'))?.[1];
  if (mask === undefined) return null;
  const allowed = BigInt(`0x${mask.replaceAll(',', '')}`);
  const times = [...read('/proc/stat').matchAll(/^cpu(\d+) \d+ \d+ \d+ (\d+) (\d+)/gm)]
    .filter(([, core = '']) => (allowed >> BigInt(core)) % 2n === 1n)
    .map(([, , idle, ioWait]) => (Number(idle) + Number(ioWait)) * tickMs);
  return times.length > 0 ? times : null;
}

/** The lowest quota of the control group and its ancestors, in version 1 or 2 of their files. */
function quotaCores(read: ReadText): number {
  const { version, folders } = controlGroup('cpu', read);
  let lowest = Number.POSITIVE_INFINITY;
  for (const folder of folders) {
    const [quota, period] =
      version === 2
        ? read(`${folder}/cpu.max`).split(' ')
        : [read(`${folder}/cpu.cfs_quota_us`), read(`${folder}/cpu.cfs_period_us`)];
    const cores = Number(quota) / Number(period);
    // A group without a limit has the quota `max` or -1.
    if (cores > 0) lowest = Math.min(lowest, cores);
  }
  return lowest;
}
