import type { ClusterLimit, Level } from '@meerkat/api';
import { serverLimits } from '../../base/limits.ts';
import type { Sample } from '../base/sample.ts';
import type { MachineFigures } from '../metrics/machine-figures.ts';

/**
 * Returns the resources of this member that can run out, the fullest first.
 *
 * @param largestParent the znode with the largest child list; null to leave it unnamed
 */
export function clusterLimits(
  numbers: Sample['numbers'],
  machine: MachineFigures,
  largestParent: string | null,
): ClusterLimit[] {
  const limits: ClusterLimit[] = [];
  const add = (kind: ClusterLimit['kind'], used = -1, max = -1, details = {}): void => {
    if (used < 0 || max <= 0) return;
    limits.push({
      kind,
      level: levelOf(used / max),
      used,
      max,
      path: null,
      children: null,
      ...details,
    });
  };
  add('descriptors', machine.descriptors ?? -1, numbers.max_file_descriptor_count);
  for (const { path, sizeBytes, freeBytes } of machine.disks) {
    add('disk', sizeBytes - freeBytes, sizeBytes, { path });
  }
  add('childList', numbers.meerkat_largest_child_list_bytes, numbers.meerkat_max_buffer_bytes, {
    path: largestParent,
    children: numbers.meerkat_largest_child_list_znodes,
  });
  const { meerkat_epoch_transactions_max: max = 0, meerkat_epoch_transactions_left: left = 0 } =
    numbers;
  add('epoch', max - left, max);
  return limits.sort((a, b) => b.used / b.max - a.used / a.max);
}

/** Returns the level for the used fraction of a limit. */
export function levelOf(share: number): Level {
  const { warning, critical } = serverLimits.usageLevels;
  if (share >= critical) return 'critical';
  return share >= warning ? 'warning' : 'ok';
}
