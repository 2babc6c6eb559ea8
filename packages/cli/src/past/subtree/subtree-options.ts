import type { SubtreeRequest, UndoRequest } from '@meerkat/archive';
import type { Zxid } from '@meerkat/protocol';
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
}

/** The options of `meerkat undo subtree`. */
export interface RestoreSubtreeOptions
  extends WritingOptions,
    PointOptions,
    Partial<Omit<SubtreeRequest, 'zxid'>> {
  readonly path: string;
}

/** The options of `meerkat undo`. */
export interface UndoOptions extends WritingOptions, Pick<UndoRequest, 'path' | 'session'> {}

/** The argument of `meerkat undo`: a path for its latest change, or a range of transactions. */
export type UndoSubject = string | readonly [first: Zxid, last: Zxid];

/** The default of `jute.maxbuffer`. */
export const defaultMaxBuffer = 1_048_575;
