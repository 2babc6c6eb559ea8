import type { SubtreeRequest } from '@meerkat/archive';
import type { ChangeId } from '@meerkat/protocol';
import type { TargetOptions } from '../../lookup/target-options.ts';
import type { PointOptions } from '../points.ts';
import type { UnverifiedOptions } from '../unverified.ts';

/** The options of the commands that write the past into a running ensemble. */
export interface WritingOptions extends TargetOptions, UnverifiedOptions {
  readonly server: string;
  readonly source?: string;
  /** Whether the command line has the source. */
  readonly isSourceTyped?: boolean;
  /** The key of a store that the ensemble folder names. */
  readonly keyFile?: string;
  readonly apply?: boolean;
  readonly dryRun?: boolean;
  readonly json?: boolean;
  readonly resume?: boolean;
  readonly rollBack?: boolean;
  readonly raise: boolean;
  readonly maxBuffer: number;
  readonly journal?: string;
  readonly message?: string;
}

/** The options of `meerkat undo subtree`. */
export interface RestoreSubtreeOptions
  extends WritingOptions,
    PointOptions,
    Partial<Omit<SubtreeRequest, 'zxid'>> {
  readonly path: string;
}

/** The options of `meerkat undo`. */
export interface UndoOptions extends WritingOptions {
  readonly path?: string;
  readonly session?: string;
}

/** The argument of `meerkat undo`: a path for its latest change, or the id of a change. */
export type UndoSubject = string | ChangeId;

/** The default of `jute.maxbuffer`. */
export const defaultMaxBuffer = 1_048_575;
