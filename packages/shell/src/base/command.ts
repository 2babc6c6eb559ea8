import type { WatchEvent, ZooKeeper } from '@meerkat/client/browser';
import type { PhaseObserver } from '@meerkat/subtree';
import { CliError, describeError, UsageError } from './cli-error.ts';
import {
  describeOptions,
  type OptionTable,
  type ParsedCommandLine,
  parseCommandLine,
} from './command-line.ts';

/** The methods of the client that commands use. */
export type ShellClient = Pick<
  ZooKeeper,
  | 'addAuth'
  | 'addWatch'
  | 'chroot'
  | 'close'
  | 'connected'
  | 'create'
  | 'delete'
  | 'exists'
  | 'getAcl'
  | 'getAclAndKind'
  | 'getAllChildrenNumber'
  | 'getChildren'
  | 'getChildrenPage'
  | 'getChildrenWithStat'
  | 'getConfig'
  | 'getData'
  | 'getEphemerals'
  | 'getReaderZones'
  | 'lastZxid'
  | 'multi'
  | 'onState'
  | 'reconfig'
  | 'removeWatches'
  | 'requestBytesMax'
  | 'sessionId'
  | 'sessionTimeoutMs'
  | 'setAcl'
  | 'setData'
  | 'state'
  | 'sync'
  | 'whoAmI'
>;

/** The services that differ between Node and a browser. */
export interface ShellPlatform {
  /** The version of Meerkat. */
  readonly version: () => string;
  /** Reads a local file as UTF-8, or throws. */
  readonly readFile: (file: string) => string;
  /**
   * Returns an observer that shows the progress of a command. Any output replaces what it shows.
   */
  readonly progress?: () => PhaseObserver;
}

/** The client and the output of a command. */
export interface CommandContext {
  readonly client: ShellClient;
  readonly platform: ShellPlatform;
  /** Prints watch events. Commands with a watch option pass it to the client. */
  readonly watcher: (event: WatchEvent) => void;
  /** Writes a line to stdout. */
  readonly out: (line: string) => void;
  /** Writes text to stdout without adding a newline. */
  readonly write: (text: string) => void;
  /** Writes a line to stderr. */
  readonly err: (line: string) => void;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Records that the session owns ephemeral znodes. */
  readonly markEphemeralOwner: () => void;
}

/** A shell command that needs a connection. */
export interface ShellCommand {
  readonly name: string;
  /** The text after the name in the usage text. */
  readonly syntax: string;
  readonly options: OptionTable;
  /** Whether the usage text describes the options. */
  readonly explainsOptions?: boolean;
  /** Minimum number of arguments, without the name. */
  readonly argsMin: number;
  /** The kinds of the arguments, for completion. Default: paths. */
  readonly operands?: readonly ('path' | 'file' | 'command' | 'text')[];
  /** Converts deprecated forms of the command to the current one. */
  readonly adjust?: (
    words: string[],
    parsed: ParsedCommandLine,
    context: CommandContext,
  ) => string[];
  readonly run: (parsed: ParsedCommandLine, context: CommandContext) => Promise<void> | void;
}

/** A table without options. */
export const noOptions: OptionTable = { options: [] };

/** The usage text of a command (`CommandUsageHelper.java`). */
export function usageOf(command: ShellCommand): string {
  const line = `${command.name} ${command.syntax}`;
  return command.explainsOptions === true ? `${line}\n${describeOptions(command.options)}` : line;
}

/** The error for too few arguments. */
export function missingArgument(command: ShellCommand): UsageError {
  return new UsageError('An argument is missing', usageOf(command));
}

/**
 * Parses the words of a command and runs it.
 *
 * @throws CliError for every error
 */
export async function runCommand(
  command: ShellCommand,
  words: readonly string[],
  context: CommandContext,
): Promise<void> {
  try {
    await command.run(parseFor(command, words, context), context);
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(describeError(error), 1, error);
  }
}

function parseFor(
  command: ShellCommand,
  words: readonly string[],
  context: CommandContext,
): ParsedCommandLine {
  const parsed = parseCommandLine(command.options, words);
  if (parsed.args.length - 1 < command.argsMin) throw missingArgument(command);
  if (command.adjust === undefined) return parsed;
  return parseCommandLine(command.options, command.adjust([...words], parsed, context));
}

/** Accepts `path true` for `-w path` with a warning, as zkCli does. */
export function acceptOldWatch(form: string) {
  return (words: string[], parsed: ParsedCommandLine, { err }: CommandContext): string[] => {
    if (parsed.args.length <= 2) return words;
    err(`'${words[0]} path [watch]' has been deprecated. Please use '${form}' instead.`);
    words[2] = '-w';
    return words;
  };
}

/**
 * Parses the value of an option as a 32-bit integer. Returns `absent` when the option is missing.
 *
 * @throws CliError when the value is invalid
 */
export function intOption(parsed: ParsedCommandLine, name: string, absent: number): number {
  const text = parsed.options.get(name);
  if (text === undefined) return absent;
  const value = parseWhole(text);
  if (value === undefined || value !== (value | 0)) {
    throw new CliError(
      `Cannot run ${parsed.args[0]}: -${name} is "${text}", expected a 32-bit integer`,
    );
  }
  return value;
}

/** Parses a decimal integer with an optional sign; undefined when the text is not one. */
export function parseWhole(text: string): number | undefined {
  const value = Number(text);
  return /^[+-]?\d+$/.test(text) && Number.isSafeInteger(value) ? value : undefined;
}
