import { readFileSync } from 'node:fs';
import type { ConnectOptions } from '@meerkat/client';
import { errorText } from '@meerkat/protocol';
import { CliError, invalidInvocation, parseProperties, parseWhole } from '@meerkat/shell';
import { clientOptionsOf } from './client-properties.ts';
import { rgbOf } from './friendly/base/badge.ts';
import type { ClusterOptions } from './friendly/base/cluster.ts';
import { saslOptionsOf } from './sasl-properties.ts';

/** The options that zkCli does not have. */
interface Appearance extends ClusterOptions {
  /** Whether a terminal gets the output of zkCli too. */
  readonly isZkCli?: boolean;
}

/** The parsed options of `meerkat shell`. */
export interface StartOptions extends Appearance {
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
 * @param environment for `CLIENT_JVMFLAGS` and `JVMFLAGS`, which `zkCli.sh` also reads
 * @throws CliError with exit code 2 for an unknown option or a missing or invalid value
 */
export function parseStartOptions(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = {},
): StartOptions {
  let connectString = 'localhost:2181';
  let waitForConnection = false;
  let showHelp = false;
  let client: ConnectOptions = {};
  let appearance: Appearance = {};
  let at = 0;
  const { CLIENT_JVMFLAGS = '', JVMFLAGS = '' } = environment;
  const flags = `${CLIENT_JVMFLAGS} ${JVMFLAGS}`.split(/\s+/);
  let configured: Map<string, string> = new Map();
  const valueOf = (option: string): string => {
    const value = args[++at];
    if (value === undefined) throw usageError(`Error: no argument found for option ${option}`);
    return value;
  };
  for (; at < args.length; at++) {
    const option = args[at] as string;
    if (!option.startsWith('-')) break;
    const name = option.replace(/^--?/, '');
    if (name === 'server') connectString = valueOf(option);
    else if (name === 'timeout') client = { ...client, ...sessionTimeout(valueOf(option)) };
    else if (name === 'r') client = { ...client, canBeReadOnly: true };
    else if (name === 'client-configuration') configured = propertiesOf(valueOf(option));
    else if (/^-D./.test(option)) flags.push(option);
    else if (name === 'waitforconnection') waitForConnection = true;
    else if (name === 'h' || name === 'help') showHelp = true;
    else if (name === 'zkcli') appearance = { ...appearance, isZkCli: true };
    else if (name === 'admin') appearance = { ...appearance, adminUrl: valueOf(option) };
    else if (name === 'name') appearance = { ...appearance, name: valueOf(option) };
    else if (name === 'color') appearance = { ...appearance, color: checkColor(valueOf(option)) };
    else throw usageError(`Error: unknown option ${option}. See meerkat shell --help`);
  }
  // As in Java, the file has precedence over the flags.
  const properties = new Map([...systemProperties(flags), ...configured]);
  client = { ...clientOptionsOf(properties), ...saslOptionsOf(properties), ...client };
  return {
    ...appearance,
    connectString,
    client,
    waitForConnection,
    showHelp,
    words: args.slice(at),
  };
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

/** Reads the properties file of `-client-configuration`. */
function propertiesOf(file: string): Map<string, string> {
  try {
    return parseProperties(readFileSync(file, 'utf8'));
  } catch (error) {
    const reason = errorText(error);
    throw usageError(`Cannot read the file of -client-configuration: ${reason}`);
  }
}

/** The system properties `-Dkey=value` in the flags of a JVM. */
function systemProperties(flags: readonly string[]): [string, string][] {
  return flags.flatMap((flag) => {
    const [, key, value = ''] = /^-D([^=]+)=?(.*)$/s.exec(flag) ?? [];
    return key === undefined ? [] : [[key, value]];
  });
}

function usageError(message: string): CliError {
  return new CliError(message, invalidInvocation);
}
