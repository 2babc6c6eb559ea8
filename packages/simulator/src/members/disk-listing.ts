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
