import { readdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { diskSpaceOf } from '../../ports/disk-space.ts';
import type { AdminSettings } from '../base/admin-settings.ts';

/** The numbers that need system calls, which the main thread is spared. */
export interface MachineFigures {
  /** Open files and sockets; null if the system does not tell. */
  readonly descriptors: number | null;
  /** The disk of `dataDir`, and that of `dataLogDir` if it is another directory. */
  readonly disks: readonly DiskSpace[];
}

/** The file system of a directory, without the blocks that are reserved for root. */
export interface DiskSpace {
  readonly path: string;
  readonly sizeBytes: number;
  readonly freeBytes: number;
}

/** Reads the figures. Asynchronous calls would share their threads with the transaction log. */
export function machineFigures({ dataDir, dataLogDir }: AdminSettings): MachineFigures {
  const paths = new Set([resolve(dataDir), resolve(dataLogDir)]);
  return {
    descriptors: openDescriptors(),
    disks: [...paths].flatMap((path) => diskOf(path) ?? []),
  };
}

/** Returns the space for a directory; null if it cannot be read. */
export function diskOf(path: string): DiskSpace | null {
  try {
    return { path, ...diskSpaceOf(path) };
  } catch {
    return null;
  }
}

function openDescriptors(): number | null {
  try {
    return statSync('/proc/self/fd').size || readdirSync('/proc/self/fd').length;
  } catch {
    return null;
  }
}
