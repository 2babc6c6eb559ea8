import type { Clock } from '@meerkat/engine';
import type { SettingPlace } from '../configuration/settings/configuration-error.ts';
import type { Log } from '../logging/log.ts';
import type { FilePoller } from './file-poller.ts';

/** The services that all security features share. Timers and watches end with the server. */
export interface SecurityEnvironment {
  readonly clock: Clock;
  readonly log: Log;
  readonly files: FilePoller;
  /** For the replay cache of Kerberos. */
  readonly dataDir?: string;
  /** The configuration file, for a `ConfigurationError`. */
  readonly place: SettingPlace;
}
