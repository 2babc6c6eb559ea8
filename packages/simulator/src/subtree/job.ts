import type { Source } from '@meerkat/archive';
import type { Zxid } from '@meerkat/protocol';
import type { ExportedZnode, LiveTree, Written } from '@meerkat/subtree';

/** The options of each command. */
export interface CommandLine {
  /** The subtree that it changes or copies. */
  readonly path: string;
  readonly isSuperuser: boolean;
  readonly maxBuffer: number;
}

/** An accident, and the command line that takes it back. */
export interface Job extends CommandLine {
  readonly command: 'restore' | 'undo';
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
  /** With low limits, a small repair takes many plans, and sorts its changes in many runs. */
  readonly sizes?: Pick<LiveTree, 'limits' | 'namesBytesMax'>;
  readonly heldBytesMax?: number;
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

/** A change that is a series of plans. */
export interface SeriesJob extends CommandLine {
  readonly command: 'delete' | 'deleteall' | 'copy' | 'move' | 'import';
  /** The root of a copy or a move; else `path`. */
  readonly target: string;
  /** Whether the operator confirms the digest of a preview. */
  readonly isConfirmed: boolean;
  /** An earlier state of the subtree, which an import writes. */
  readonly exported: readonly ExportedZnode[];
  readonly overwrite: boolean;
  readonly sizes: Pick<LiveTree, 'limits' | 'namesBytesMax'>;
  /** Number of znodes in a batch of its walk. */
  readonly readZnodesMax: number;
}

/** One process of such a command. Its zxids are the newest committed ones at some moments. */
export interface SeriesRun extends Pick<Run, 'session' | 'error'> {
  readonly job: SeriesJob;
  readonly startZxid: number;
  /** At the reply to each read of znodes. */
  readonly readZxids: number[];
  /** The preview that was confirmed. */
  preview: { readonly zxid: number; readonly editCount: number } | null;
  readonly written: Written;
  /** Null if it was killed, or has lost its session. */
  end: { readonly zxid: number; readonly isDone: boolean } | null;
}
