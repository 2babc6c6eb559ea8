import { bytesText, elapsedText, latencyText } from '@meerkat/api/text';
import type { ReplicaConfig } from '@meerkat/engine';
import type { Room } from '../probes/disks.ts';
import { critical, type Finding, ok, warning } from './finding.ts';
import { thresholds } from './thresholds.ts';

const makeRoom = 'Free space on that disk, or enlarge it.';

/** Checks the result of `probeSyncs`. Every write waits for a sync. */
export function checkLogDisk(timesMs: readonly number[] | null): Finding[] {
  if (timesMs === null) return [critical('the disk of dataLogDir is full', makeRoom)];
  const quantile = (share: number) => timesMs[Math.ceil(share * timesMs.length) - 1] ?? 0;
  const [medianMs, p99Ms] = [quantile(0.5), quantile(0.99)];
  const measured = `${timesMs.length} synced appends: p50 ${latencyText(medianMs)}, p99 ${latencyText(p99Ms)}`;
  if (medianMs <= thresholds.syncMedianMs && p99Ms <= thresholds.syncP99Ms) return [ok(measured)];
  return [warning(measured, 'Give dataLogDir a fast disk of its own.')];
}

/** Checks that each disk lasts for days, or beyond the next two purges. */
export function checkRoom(rooms: readonly Room[], { txnLog, snapshot }: ReplicaConfig): Finding[] {
  return rooms.map(({ directory, freeBytes, bytesPerHour }) => {
    const free = `${bytesText(freeBytes)} free in ${directory}`;
    if (freeBytes <= 2 * 1024 * txnLog.preAllocSizeKb) {
      return critical(`${free}: too little for two new logs`, makeRoom);
    }
    if (freeBytes > bytesPerHour * 24 * 365) return ok(`${free}: enough for more than a year`);
    const leftMs = (freeBytes / bytesPerHour) * 3_600_000;
    const measured = `${free}: ${elapsedText(leftMs, 'en')} at ${bytesText(bytesPerHour)} per hour without a purge`;
    const isPurged = snapshot.purgeIntervalMs > 0 && leftMs > 2 * snapshot.purgeIntervalMs;
    if (isPurged || leftMs > thresholds.roomWarningMs) return ok(measured);
    const remedy = snapshot.purgeIntervalMs > 0 ? makeRoom : 'Set autopurge.purgeInterval=1.';
    return (leftMs > thresholds.roomCriticalMs ? warning : critical)(measured, remedy);
  });
}
