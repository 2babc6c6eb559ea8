import type { ConnectionState, WatchEvent } from '@meerkat/client/browser';
import type { CliError } from './cli-error.ts';
import type { ShellClient, ShellCommand } from './command.ts';

/** The commands and the wording of a shell: those of zkCli, or the friendly ones. */
export interface Dialect {
  /** By name, without the commands that `Shell` executes itself. */
  readonly commands: ReadonlyMap<string, ShellCommand>;
  /** Whether Ctrl-C ends the shell instead of the line or the command. */
  readonly quitsOnInterrupt: boolean;
  /** Whether a command without a session prints `Not connected` and succeeds. */
  readonly ignoresMissingSession: boolean;
  /** The znode at which relative paths begin, if the dialect has them. */
  readonly workingPath?: string;
  /** Throws a `CliError` for words that would not do what was typed. */
  check?(words: readonly string[], line: string | undefined): void;
  prompt(host: string, client: ShellClient | undefined, commandCount: number): string;
  /** Prepares the output of a command for printing. */
  output(text: string): string;
  unknownCommand(name: string): string;
  error(error: CliError, command: ShellCommand | undefined): string;
  event(event: WatchEvent): string;
  /** Returns undefined for a state that is not reported. */
  state(state: ConnectionState): string | undefined;
}
