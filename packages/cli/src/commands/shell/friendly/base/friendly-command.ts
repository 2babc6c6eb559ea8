import { posix } from 'node:path';
import type { CommandContext, ParsedCommandLine, ShellCommand } from '@meerkat/shell';
import type { Display } from '../../../../base/terminal/table.ts';
import type { Cluster } from './cluster.ts';

/**
 * A command of the friendly dialect. It accepts no more arguments than it has `operands`, and gets
 * its paths resolved.
 */
export interface FriendlyCommand extends Omit<ShellCommand, 'run'> {
  readonly run: (parsed: ParsedCommandLine, context: FriendlyContext) => Promise<void> | void;
  /** Its line in the help, if zkCli lacks the command. */
  readonly summary?: string;
}

/** The context of a friendly command. Its `out`, `write` and `err` escape control characters. */
export interface FriendlyContext extends CommandContext, Omit<Surroundings, 'write'> {
  readonly workingPath: WorkingPath;
  /** Writes lines with colours to stdout. All text in them must have passed `printable`. */
  readonly show: (lines: readonly string[]) => void;
}

/** Connects the friendly dialect to the user and to the admin server. */
export interface Surroundings {
  readonly cluster: Cluster;
  readonly display: Display;
  /** Undefined when the input or the output is redirected. */
  readonly terminal: Dialogue | undefined;
  /** Writes to stdout, without escaping. */
  readonly write: (text: string) => void;
}

/** The uses of the terminal within a command. */
export interface Dialogue {
  /** Returns the answer; undefined after Ctrl-C or Ctrl-D. */
  ask(question: string): Promise<string | undefined>;
  /** Leaves the terminal to another program. The session stays alive meanwhile. */
  lend<Result>(program: () => Promise<Result>): Promise<Result>;
}

/** The znode at which the relative paths of a shell begin. `cd` changes it. */
export interface WorkingPath {
  current: string;
}

/** Resolves a relative path. Other words stay as they are, so that their errors show them. */
export function resolvePath(workingPath: string, word: string): string {
  return word === '' || word.startsWith('/') ? word : posix.join(workingPath, word);
}
