import { Summary } from '@meerkat/engine';

/** Counts the commands `snapshot` and `restore`. Outlives the server that a restore replaces. */
export class BackupCounters {
  readonly rateLimited = { snapshot: 0, restore: 0 };
  restoreFailures = 0;
  /** Duration of successful restores after their upload, ms. */
  readonly restoreTime: Summary = new Summary();

  /** Resets the counters, for `srst`. */
  reset(): void {
    this.rateLimited.snapshot = 0;
    this.rateLimited.restore = 0;
    this.restoreFailures = 0;
    this.restoreTime.reset();
  }
}
