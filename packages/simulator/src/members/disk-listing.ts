import type { SimulatedDisk } from '@meerkat/world';
import type { EnsembleMember } from './ensemble-member.ts';

/**
 * Returns `compute` with a cache that lasts until a name on the member's disk changes. The result
 * must depend only on the visible and durable names, not on the content of files.
 */
export function cachedByNames<T>(
  compute: (member: EnsembleMember) => T,
): (member: EnsembleMember) => T {
  const cache = new WeakMap<SimulatedDisk, { readonly version: number; readonly value: T }>();
  return (member) => {
    const { disk } = member;
    const cached = cache.get(disk);
    if (cached?.version === disk.namesVersion) return cached.value;
    const value = compute(member);
    cache.set(disk, { version: disk.namesVersion, value });
    return value;
  };
}

/** A log or a snapshot. */
export interface NumberedFile {
  readonly path: string;
  readonly name: string;
  readonly zxid: number;
}

type NumberedFiles = Readonly<Record<'snapshots' | 'logs', readonly NumberedFile[]>>;

/** The durable snapshots and logs by zxid. Only names are cached: contents are read each time. */
export const numberedFilesOf: (member: EnsembleMember) => NumberedFiles = cachedByNames(
  ({ disk, snapshotDirectory, logDirectory }) => {
    const filesOf = (directory: string, kind: string): NumberedFile[] => {
      const prefix = `${directory}/${kind}.`;
      const files: NumberedFile[] = [];
      for (const path of disk.durablePaths()) {
        if (!path.startsWith(prefix)) continue;
        const zxid = Number.parseInt(path.slice(prefix.length), 16);
        // A misdirected write can leave any name.
        if (!Number.isNaN(zxid)) files.push({ path, name: path.slice(directory.length + 1), zxid });
      }
      return files.sort((a, b) => a.zxid - b.zxid);
    };
    return {
      snapshots: filesOf(snapshotDirectory, 'snapshot'),
      logs: filesOf(logDirectory, 'log'),
    };
  },
);
