import { readdirSync, readFileSync, statSync } from 'node:fs';
import { serverLimits } from '../base/limits.ts';

/** The descriptors that each kind of connection may use. The rest is left for files. */
export interface DescriptorBudget {
  /** Includes the I/O threads. */
  readonly clients: number;
  readonly perHttpPort: number;
}

/** Divides the descriptors of the process, so that no kind of connection takes those of the log. */
export function descriptorBudget(
  httpPorts: number,
  otherMembers: number,
  max: number = descriptorsMax(),
): DescriptorBudget {
  const { reservedDescriptors, memberDescriptors, httpPortDescriptors } = serverLimits;
  const share = Math.floor(max * serverLimits.descriptorShareMax);
  const members = Math.min(share, otherMembers * memberDescriptors);
  const http = Math.min(share, httpPorts * httpPortDescriptors);
  return {
    clients: max - reservedDescriptors - members - http,
    perHttpPort: Math.floor(http / Math.max(1, httpPorts)),
  };
}

/** Maximum number of open files and sockets of this process; Infinity if unknown. */
export function descriptorsMax(): number {
  try {
    const line = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'));
    return line?.[1] === undefined ? Number.POSITIVE_INFINITY : Number(line[1]);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Number of open files and sockets; 0 if unknown. */
export function descriptorsOpen(): number {
  try {
    // Since Linux 6.2 the size is the number of entries; before, it is 0.
    const { size } = statSync('/proc/self/fd');
    return size > 0 ? size : listedDescriptors();
  } catch {
    return 0;
  }
}

let listed = { count: 0, timeMs: 0 };

/** Listing thousands takes milliseconds, and other members ask often: a large count is reused. */
function listedDescriptors(): number {
  const timeMs = performance.now();
  if (listed.count < reusedCountMin || timeMs - listed.timeMs > reuseMs) {
    listed = { count: readdirSync('/proc/self/fd').length, timeMs };
  }
  return listed.count;
}

const reusedCountMin = 1000;
const reuseMs = 15_000;
