import type { DataFile, LogSource } from '@meerkat/engine';
import { shellWord, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Election } from '../base/gaps.ts';

/** The snapshots and logs of one history: a data directory, or a line of a backup store. */
export interface Source {
  /** The folder or address, for messages. */
  readonly name: string;
  /** The parent of the logs' `version-2` on this machine; absent for stores and loose files. */
  readonly dataLogDir?: string;
  /** The address of the line that has the history before this one. */
  readonly earlierName?: string;
  /** Number of logs that are opened ahead of the one that is read. Default: 0. */
  readonly readAhead?: number;
  /** Is told, and may throw, when a result depends on an election that nothing can verify. */
  readonly onUnverified?: (election: Election) => void;
  /** The indexes of its logs, if it has any. */
  readonly indexes?: SourceIndexes;
  /** Returns the history id that is recorded with the files; null if there is none. */
  historyId?(): Promise<string | null>;
  /** Lists the snapshots, oldest first. */
  snapshots(): Promise<readonly SourceSnapshot[]>;
  /** Lists the logs, oldest first. They may overlap. */
  logs(): Promise<readonly SourceLog[]>;
}

/** Tells about logs without reading them. */
export interface SourceIndexes {
  /** Returns undefined if no index has the answer. */
  timesOf(log: SourceLog, file: LogSource): LogTimes | undefined;
}

/** The range of the times in a log, ms since 1970. They need not ascend. */
export interface LogTimes {
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** A file of a source. */
export interface SourceFile extends DataFile {
  /**
   * Fetches the file if necessary. `LogFileReader` and `readSnapshot` can then read `path` from the
   * result, which needs no closing.
   */
  open(): Promise<LogSource>;
}

/** A log, named after its first transaction. */
export interface SourceLog extends SourceFile {
  /** Only in a store: its chain leads from this zxid through this log. */
  readonly previousZxid?: Zxid;
  /** Only in a store: its first transaction is from before this time, ms since 1970. */
  readonly beginsBeforeMs?: number;
  /** Whether it is the newest log of a server: the only one that a crash can leave torn. */
  readonly isNewest?: boolean;
}

/** A snapshot, named after the last transaction that it contains completely. */
export interface SourceSnapshot extends SourceFile {
  /** The last transaction that it may contain in part, if that is known without reading it. */
  readonly coveredZxid?: Zxid;
  /** It contains no change from after this time, ms since 1970. */
  readonly timeMs: number;
}

/** The files of a source do not have a state, or are damaged. */
export class IncompleteSourceError extends ArchiveError {}

/**
 * A handler for `catch` that returns null for an `IncompleteSourceError`, and throws all others.
 */
export function nullIfIncomplete(error: unknown): null {
  if (error instanceof IncompleteSourceError) return null;
  throw error;
}

/** Returns a sentence about the line before a source, after a space; empty if there is none. */
export function earlierLineHint({ earlierName }: Pick<Source, 'earlierName'>): string {
  return earlierName === undefined
    ? ''
    : ` For the time before this timeline, pass --source ${shellWord(earlierName)}.`;
}
