import { ageLimitMs, type BackupFiles, drillLimitMs } from '@meerkat/archive/member-files';
import type { BackupConfig } from '../configuration/settings/backup-config.ts';

/** Whether an archiver is meant to run for a member, its own or a separate one. */
export function hasContinuousBackup(
  { identity, status }: Pick<BackupFiles, 'identity' | 'status'>,
  config: BackupConfig,
): boolean {
  // `backup now` joins a store too, but promises no further backup.
  const hasJoined = identity !== null && (identity.isContinuous === true || status !== null);
  return config.store !== null || hasJoined;
}

/**
 * Yields the metrics of a member's backup, whichever archiver writes its files. A member without a
 * continuous backup has none.
 */
export function* backupFigures(
  { identity, status }: Pick<BackupFiles, 'identity' | 'status'>,
  config: BackupConfig,
  { nowMs, uptimeMs }: { nowMs: number; uptimeMs: number },
): Generator<[string, number]> {
  if (!hasContinuousBackup({ identity, status }, config)) return;
  const limitMs = ageLimitMs(status?.intervalMs ?? config.intervalMs);
  // A time far in the future, after the clock was set back, proves nothing either.
  const isRecent = (timeMs?: number | null) => Math.abs(nowMs - (timeMs ?? 0)) <= limitMs;
  const seconds = (timeMs: number) => Math.max(0, nowMs - timeMs) / 1000;
  const { completeMs = null, drill = null, undrilledSinceMs = null } = status ?? {};
  const isWorking = isRecent(status?.updatedMs) && status?.problem === null;
  yield ['meerkat_backup_current', Number(isRecent(completeMs))];
  yield ['meerkat_backup_starting', Number(uptimeMs < limitMs)];
  yield ['meerkat_backup_archiver_up', Number(isWorking)];
  if (completeMs !== null) yield ['meerkat_backup_age_seconds', seconds(completeMs)];
  if (drill !== null) yield ['meerkat_backup_drill_age_seconds', seconds(drill.endedMs)];
  if (undrilledSinceMs === null) return;
  const isOverdue = nowMs - undrilledSinceMs > drillLimitMs(config.drillIntervalMs);
  yield ['meerkat_backup_drill_failed', Number(drill !== null && drill.problem !== null)];
  yield ['meerkat_backup_drill_overdue', Number(isOverdue)];
}

/**
 * Yields the findings of the archiver that are no metrics.
 *
 * @param startedMs the wall time of the server's start. The store may have been repaired for it
 */
export function* backupNotes(
  status: BackupFiles['status'],
  startedMs: number,
): Generator<[string, number | string]> {
  // Removes the znode's path from the problem, because the status needs no permission to read.
  const problem = status?.problem?.replace(
    /(?<=has created ).*(?= with the transaction)/s,
    'a znode',
  );
  if (problem) yield ['meerkat_backup_problem', problem];
  if (status?.drill?.problem) yield ['meerkat_backup_drill_problem', status.drill.problem];
  if (status?.state === 'spooling' && status.updatedMs >= startedMs)
    yield ['meerkat_backup_store_down', 1];
  if (status?.isSpoolFull) yield ['meerkat_backup_spool_full', 1];
  if (status?.isOnDataDisk) yield ['meerkat_backup_on_data_disk', 1];
}
