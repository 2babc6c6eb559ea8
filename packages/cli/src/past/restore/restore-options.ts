import type { RestoreRequest } from '@meerkat/archive';
import type { PointOptions } from '../points.ts';
import type { UnverifiedOptions } from '../unverified.ts';

/** The options of `meerkat restore <zoo.cfg>`. */
export interface RestoreOptions
  extends Omit<RestoreRequest, 'source' | 'point' | 'otherSources' | 'recordedMembers'>,
    PointOptions,
    UnverifiedOptions {
  readonly source?: string;
  /** For the archiver. */
  readonly clientConfiguration?: string;
  readonly as?: string;
  readonly back?: boolean;
  readonly clone?: boolean;
  readonly ignoreRunning?: boolean;
  /** Whether `meerkat set-up` runs it, which needs no next step. */
  readonly startsMember?: boolean;
  readonly apply?: boolean;
  readonly dryRun?: boolean;
  readonly json?: boolean;
}
