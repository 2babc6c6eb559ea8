/** The settings of the backup that the server runs. */
export interface BackupConfig {
  /** A folder or `s3://bucket/folder`; null if the server runs no archiver. `backup.store`. */
  readonly store: string | null;
  /** `backup.keyFile`; null means `MEERKAT_KEY_FILE`. */
  readonly keyFile: string | null;
  /** Time between two uploads, ms. `backup.interval`. */
  readonly intervalMs: number;
  /** Time between two drills, ms; null if this member runs none. `backup.drillInterval`. */
  readonly drillIntervalMs: number | null;
  /** The period that a prune keeps restorable, ms; null for no pruning. `backup.keep`. */
  readonly keepMs: number | null;
  /** Whether `backup.keep` is set. Its default does not apply to every store. */
  readonly isKeepSet: boolean;
}

/** There is no backup by default. */
export const defaultBackupConfig: BackupConfig = {
  store: null,
  keyFile: null,
  intervalMs: 10_000,
  drillIntervalMs: 86_400_000,
  keepMs: 35 * 86_400_000,
  isKeepSet: false,
};
