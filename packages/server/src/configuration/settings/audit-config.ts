import type { AuditEventKind } from '../../logging/auditor.ts';

/** The settings of the audit log. */
export interface AuditConfig {
  /** `audit.enable`. */
  readonly enabled: boolean;
  /** `audit.file`; null means `audit/zookeeper_audit.log` in `dataDir`. */
  readonly file: string | null;
  /** `audit.format`. */
  readonly format: 'zookeeper' | 'json';
  /** `audit.events`; null means ZooKeeper's events in its format, and all events in JSON. */
  readonly events: readonly AuditEventKind[] | null;
  /** Whether events are lost or clients wait when the file cannot be written. `audit.overflow`. */
  readonly overflow: 'drop' | 'pause';
  /** Size at which the file is rotated, bytes. `audit.maxFileSizeInKb`. */
  readonly fileBytesMax: number;
  /** Number of files that are kept, including the current one. `audit.maxFiles`. */
  readonly filesMax: number;
}

/** The audit log is disabled by default. */
export const defaultAuditConfig: AuditConfig = {
  enabled: false,
  file: null,
  format: 'zookeeper',
  events: null,
  overflow: 'drop',
  fileBytesMax: 100 * 1024 * 1024,
  filesMax: 30,
};
