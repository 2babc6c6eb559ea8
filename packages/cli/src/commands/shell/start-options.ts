import type { ConnectOptions } from '@meerkat/client';
import { CliError, invalidInvocation, parseWhole } from '@meerkat/shell';
import type { Environment } from '../../lookup/client-file.ts';
import { Target, type TargetContext } from '../../lookup/target.ts';
import type { TargetOptions } from '../../lookup/target-options.ts';
import { rgbOf } from './friendly/base/badge.ts';
import type { ClusterOptions } from './friendly/base/cluster.ts';
import type { ScriptForm } from './friendly/script-dialect.ts';

/** The options that zkCli does not have. */
interface Appearance extends Omit<ClusterOptions, 'connection'> {
  /** Whether a terminal gets the output of zkCli too. */
  readonly isZkCli?: boolean;
  readonly scriptForm?: ScriptForm;
}

/** The parsed options of `meerkat shell`. */
export interface StartOptions extends Appearance {
  readonly connection: Target;
  /** The arguments of `findTarget`. */
  readonly lookup: readonly [TargetOptions, TargetContext];
  readonly connectString: string;
  readonly client: ConnectOptions;
  readonly waitForConnection: boolean;
  readonly showHelp: boolean;
  /** The command and its arguments; empty for a script or an interactive shell. */
  readonly words: readonly string[];
}

/**
 * Parses the options before the command.
 *
 * @param environment see `Target`
 * @throws CliError with exit code 2 for an unknown option or a missing or invalid value
 */
export function parseStartOptions(
  args: readonly string[],
  environment: Environment = {},
): StartOptions {
  let server: string | undefined;
  let waitForConnection = false;
  let showHelp = false;
  let client: ConnectOptions = {};
  let appearance: Appearance = {};
  let at = 0;
  const javaFlags: string[] = [];
  let clientConfiguration: string | undefined;
  let folder: string | undefined;
  const valueOf = (option: string): string => {
    const value = args[++at];
    if (value === undefined) throw usageError(`Error: no argument found for option ${option}`);
    return value;
  };
  for (; at < args.length; at++) {
    const option = args[at] as string;
    if (!option.startsWith('-')) break;
    const name = option.replace(/^--?/, '');
    if (name === 'server') server = valueOf(option);
    else if (name === 'timeout') client = { ...client, ...sessionTimeout(valueOf(option)) };
    else if (name === 'r') client = { ...client, canBeReadOnly: true };
    else if (name === 'client-configuration') clientConfiguration = valueOf(option);
    else if (name === 'folder') folder = valueOf(option);
    else if (/^-D./.test(option)) javaFlags.push(option);
    else if (name === 'waitforconnection') waitForConnection = true;
    else if (name === 'h' || name === 'help') showHelp = true;
    else if (name === 'zkcli') appearance = { ...appearance, isZkCli: true };
    else if (name === 'bare' || name === 'json') appearance = { ...appearance, scriptForm: name };
    else if (name === 'admin' || name === 'url')
      appearance = { ...appearance, adminUrl: valueOf(option) };
    else if (name === 'name') appearance = { ...appearance, name: valueOf(option) };
    else if (name === 'color') appearance = { ...appearance, color: checkColor(valueOf(option)) };
    else throw usageError(`Error: unknown option ${option}. See meerkat shell --help`);
  }
  checkOneOutput(args.slice(0, at));
  const lookup = [
    { server, clientConfiguration, folder },
    { environment, javaFlags },
  ] as const;
  const connection = new Target(...lookup);
  // Scripts that export the password for `restore` must not send it to every address they type.
  const signsIn = server === undefined && connection.server !== undefined;
  return {
    ...appearance,
    connection,
    lookup,
    connectString: connection.server ?? 'localhost:2181',
    client: { ...connection.clientOptions(signsIn), ...client },
    waitForConnection,
    showHelp,
    words: args.slice(at),
  };
}

function checkOneOutput(options: readonly string[]): void {
  const outputs = options.filter((option) => /^--?(zkcli|bare|json)$/.test(option));
  if (outputs.length < 2 || outputs.every((option) => option.endsWith('zkcli'))) return;
  throw usageError(`Cannot start the shell: choose one of ${outputs.join(' and ')}`);
}

function sessionTimeout(text: string): ConnectOptions {
  const sessionTimeoutMs = parseWhole(text);
  if (sessionTimeoutMs === undefined || sessionTimeoutMs < 1 || sessionTimeoutMs > 2 ** 31 - 1) {
    throw usageError(
      `Cannot start the shell: -timeout is "${text}", expected a number of milliseconds`,
    );
  }
  return { sessionTimeoutMs };
}

function checkColor(text: string): string {
  if (rgbOf(text) !== undefined) return text;
  throw usageError(`Cannot start the shell: --color is "${text}", expected #rrggbb`);
}

function usageError(message: string): CliError {
  return new CliError(message, invalidInvocation);
}
