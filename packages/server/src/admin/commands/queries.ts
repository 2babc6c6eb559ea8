import type { Parts } from '../base/query-types.ts';
import type { Visitor } from '../base/visitor.ts';

/** The queries for the commands of ZooKeeper's AdminServer. */
export interface CommandQueries {
  /** The text of the whole response. */
  command(name: CommandName, input: CommandInput): Parts<string>;
  /** The answer to a four-letter word. */
  word(name: WordName): Parts<string>;
  resetStatistics(visitor: Visitor): void;
  /** Closes a share of the connections of clients, and returns their number. */
  shedConnections(visitor: Visitor, percentage: number): number;
}

/** The queries of `snapshot` and `restore`. Only one of these commands runs at a time. */
export interface BackupQueries {
  /** Checks rights and limits. After a success, `endBackup` has to follow. */
  beginBackup(
    visitor: Visitor,
    command: 'snapshot' | 'restore',
  ): { readonly uploadPath: string; readonly uploadBytesMax: number };
  /** Writes a snapshot. One for a download is uncompressed, and complete without a log. */
  takeSnapshot(isDownload: boolean): { readonly path: string; readonly zxid: number };
  /** Stops serving, and replaces the database by the file at `uploadPath`. */
  restore(): { readonly zxid: number; readonly needsRestart: boolean };
  /** Removes the temporary files. A restored standalone server starts again. */
  endBackup(): void;
}

/** The commands that need no rights. */
export type CommandName =
  | 'configuration'
  | 'connection_stat_reset'
  | 'connections'
  | 'dirs'
  | 'dump'
  | 'environment'
  | 'get_trace_mask'
  | 'hash'
  | 'initial_configuration'
  | 'is_read_only'
  | 'last_snapshot'
  | 'leader'
  | 'monitor'
  | 'observer_connection_stat_reset'
  | 'observers'
  | 'ruok'
  | 'server_stats'
  | 'set_trace_mask'
  | 'stat_reset'
  | 'stats'
  | 'system_properties'
  | 'voting_view'
  | 'watch_summary'
  | 'watches'
  | 'watches_by_path'
  | 'zabstate';

/** The arguments of a command. */
export interface CommandInput {
  readonly visitor: Visitor;
  /** The query parameter of `set_trace_mask`. */
  readonly traceMask: string | null;
  readonly files: FileFigures;
}

/** Figures of the data directories, which the admin thread reads; -1 if unknown. */
export interface FileFigures {
  readonly dataDirBytes: number;
  readonly logDirBytes: number;
  readonly snapshotZxid: number;
  readonly snapshotTimeSeconds: number;
}

/** The four-letter words that change nothing and show no paths. */
export const wordNames = ['srvr', 'stat', 'mntr', 'conf', 'envi', 'cons', 'wchs', 'dirs'] as const;

/** One of `wordNames`. */
export type WordName = (typeof wordNames)[number];
