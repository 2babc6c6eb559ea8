import type { AdminLog } from '../base/admin-log.ts';
import type { AdminSettings } from '../base/admin-settings.ts';
import type { SharedHealth } from '../base/shared-health.ts';
import type { MainThread } from './main-thread.ts';

/** The server, as routes and services of the admin thread see it. */
export interface Admin {
  readonly settings: AdminSettings;
  readonly main: MainThread;
  readonly log: AdminLog;
  readonly health: SharedHealth;
}
