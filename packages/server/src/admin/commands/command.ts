import type { AdminContext } from '../access/admin-context.ts';
import type { JsonObject } from '../base/jackson.ts';
import type { Visitor } from '../base/visitor.ts';

/** Runs a command of ZooKeeper's AdminServer, and returns its fields in Java's order. */
export type Command = (context: AdminContext, input: CommandInput) => JsonObject;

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
