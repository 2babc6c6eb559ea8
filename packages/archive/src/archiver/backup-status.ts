import { backupLimits } from '../base/limits.ts';
import {
  type DrillResult,
  drillResultShape,
  field,
  hasShape,
  type Shape,
} from '../store/documents.ts';
import { type ArchiverStatus, archiverStatusShape } from './archiver-status.ts';

/** The content of `backup.status`. Earlier releases write only the fields of `ArchiverStatus`. */
export interface BackupStatus extends ArchiverStatus {
  /** The time between two rounds. */
  readonly intervalMs?: number;
  /** The last drill of the current line; null if it has had none. */
  readonly drill?: DrillResult | null;
  /** The end of that drill, or else the time of the newest full backup; null without one. */
  readonly undrilledSinceMs?: number | null;
  /** Whether the store is a folder on the file system of the member's snapshots or logs. */
  readonly isOnDataDisk?: boolean;
}

/** The fields of `BackupStatus`. */
export const backupStatusShape: Shape<BackupStatus> = {
  ...archiverStatusShape,
  intervalMs: field.optional(field.natural),
  drill: field.optional(field.orNull((value) => hasShape(value, drillResultShape))),
  undrilledSinceMs: field.optional(field.orNull(field.natural)),
  isOnDataDisk: field.optional(field.flag),
};

/** Returns the age at which a backup is too old. A takeover by another archiver takes 3 rounds. */
export function ageLimitMs(intervalMs = 0): number {
  return Math.max(backupLimits.ageLimitMsMin, 4 * intervalMs);
}

/**
 * Returns the time without a drill after which one is overdue.
 *
 * @param intervalMs null if others drill, who are expected to do so daily
 */
export function drillLimitMs(intervalMs: number | null): number {
  return Math.max(backupLimits.drillLimitMsMin, 2 * (intervalMs ?? 86_400_000));
}
