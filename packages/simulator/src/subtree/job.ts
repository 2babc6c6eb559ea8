import type { Source } from '@meerkat/archive';
import type { Zxid } from '@meerkat/protocol';

/** An accident, and the command line that takes it back. */
export interface Job {
  readonly command: 'restore' | 'undo';
  /** The value of `--path`. */
  readonly path: string;
  /** The last transaction before the accident. */
  readonly goodZxid: Zxid;
  /** The last transaction of the accident. */
  readonly badZxid: Zxid;
  /** Ends with `badZxid`. */
  readonly source: Source;
  readonly acl: boolean;
  readonly deleteExtra: boolean;
  readonly curtain: boolean;
  readonly raise: boolean;
  readonly isSuperuser: boolean;
  readonly maxBuffer: number;
}

/** A new plan for a job, and the runs that finish it. */
export interface Attempt {
  readonly job: Job;
  /** The newest committed transaction at its start. */
  readonly startZxid: number;
  readonly runs: Run[];
}

/** One process of the command, as its operator sees it. */
export interface Run {
  readonly mode: 'begin' | 'resume' | 'rollBack';
  /** Null until it is connected. */
  session: string | null;
  /** The number of parts of its plan; null until that is shown. */
  parts: number | null;
  /** Null unless it has finished its plan. */
  result: {
    readonly zxids: readonly number[];
    readonly skipped: readonly string[];
    /** The newest committed transaction at that moment. */
    readonly endZxid: number;
  } | null;
  /** The message of its failure; null without one, also if it was killed. */
  error: string | null;
}
