import type { ClusterLimit, Level } from '@meerkat/api';
import { serverLimits } from '../../base/limits.ts';
import type { Sample } from '../base/sample.ts';
import type { MachineFigures } from '../metrics/machine-figures.ts';

/** A znode with a long child list. */
export interface WideParent {
  /** Null if the visitor cannot read it. */
  readonly path: string | null;
  readonly children: number;
  readonly bytes: number;
  /** Whether the list nears `jute.maxbuffer`, and no quota of the znode allows that many. */
  readonly isDue: boolean;
}

/**
 * Returns the resources of this member that can run out, the fullest first.
 *
 * @param largestParent null to take the list of the sample
 */
export function clusterLimits(
  numbers: Sample['numbers'],
  machine: MachineFigures,
  largestParent: WideParent | null,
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
  const { meerkat_largest_child_list_bytes: sampled, meerkat_max_buffer_bytes: buffer } = numbers;
  const isDue = largestParent?.isDue ?? levelOf((sampled ?? 0) / (buffer ?? 1)) !== 'ok';
  add('childList', largestParent?.bytes ?? sampled, buffer, {
    // The server is not at risk: only a client that lists this znode can fail.
    level: isDue ? 'warning' : 'ok',
    path: largestParent?.path ?? null,
    children: largestParent?.children ?? numbers.meerkat_largest_child_list_znodes,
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
