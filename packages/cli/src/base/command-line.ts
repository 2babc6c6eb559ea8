/**
 * Prints the commands that messages offer. A pasted command must reach the ensemble of the running
 * one, so `commandLine` repeats the options and variables with which the user has named that.
 */
import { userInfo } from 'node:os';
import { shellWord } from '@meerkat/protocol';
import { commandName } from './invocation.ts';

/** Options by their names without dashes. True is a flag; empty values are left out. */
export type OptionValues = Readonly<Record<string, string | boolean | null | undefined>>;

/** Variables by their names. Undefined ones are left out. */
export type Variables = Readonly<Record<string, string | undefined>>;

/** The way in which the user has named the ensemble of the running command. */
export interface Naming {
  readonly options: {
    readonly server?: string | undefined;
    readonly url?: string | undefined;
    readonly clientConfiguration?: string | undefined;
    readonly folder?: string | undefined;
  };
  readonly variables: Variables;
}

let naming: Naming = { options: {}, variables: {} };

/** Notes how the user has named the ensemble, for all commands that are printed afterwards. */
export function nameEnsemble(part: Partial<Naming>): void {
  naming = { ...naming, ...part };
}

/** Returns a command of this program that a user can paste into a shell. */
export function commandLine(
  words: readonly string[],
  options: OptionValues = {},
  variables: Variables = {},
): string {
  return withEnsemble([...words, ...optionWords(options)].map(shellWord), variables);
}

/** The arguments of the running command that advice can repeat. */
export interface KnownArguments {
  /** A zoo.cfg or a data directory. */
  readonly member?: string | undefined;
  readonly store?: string | undefined;
  readonly keyFile?: string | null | undefined;
  readonly server?: unknown;
  readonly clientConfiguration?: string | null | undefined;
}

/**
 * Completes the commands in a message, as `commandLine` prints them. Code that does not know the
 * arguments writes a command in backticks, quotes its words with `shellWord`, and may use the
 * placeholders `<zoo.cfg>` and `<store>`. Those that are unknown here stay.
 */
export function completeCommands(message: string, known: KnownArguments = {}): string {
  const { member, store, keyFile, server, clientConfiguration } = known;
  const withStore = optionWords({
    'key-file': keyFile,
    server: typeof server === 'string' && server,
    'client-configuration': clientConfiguration,
  });
  const values = new Map([
    ['<zoo.cfg>', member ? [member] : null],
    ['<store>', store ? [store, ...withStore] : null],
  ]);
  return message.replace(offeredCommand, (_, text: string) => {
    const words = text.match(quotedWord) ?? [];
    return `\`${withEnsemble(words.flatMap((word) => values.get(word)?.map(shellWord) ?? word))}\``;
  });
}

/** Matches a command in backticks. Its first group has the words after `meerkat`. */
const offeredCommand = /`meerkat ((?:'[^']*'|\\'|[^`'\\\n])+)`/g;

const quotedWord = /(?:'[^']*'|\\'|[^ '\\])+/g;

/** Whether a command takes the options that name an ensemble. */
function isConnecting(words: readonly string[]): boolean {
  return /^(backup enable|certificates|doctor|folder|history|locks|member(?! discard-data)|rules|sessions|shell|status|top|undo|user) /.test(
    `${words.join(' ')} `,
  );
}

/** @param words quoted. An option among them prevails over that of the running command. */
function withEnsemble(words: readonly string[], variables: Variables = {}): string {
  const { options, variables: exported } = isConnecting(words) ? naming : noNaming;
  const [name = '', ...rest] = words;
  // Only the shell takes a chroot. The other commands have whole paths.
  const addresses = (text?: string) => (name === 'shell' ? text : text?.replace(/\/.*/, ''));
  const named = Object.entries({
    server: addresses(options.server),
    // A command that reads a source asks no admin server.
    url: !words.includes('--source') && !words.includes('--store') && options.url,
    'client-configuration': options.clientConfiguration,
    folder: options.folder,
  }).filter(([option]) => !words.includes(`--${option}`));
  const added = optionWords(Object.fromEntries(named)).map(shellWord);
  const all = { ...exported, MEERKAT_SERVER: addresses(exported.MEERKAT_SERVER), ...variables };
  return [
    ...Object.entries(all).flatMap(([key, value]) =>
      value === undefined ? [] : `${key}=${shellWord(value)}`,
    ),
    commandName,
    // The shell takes its options before its own command.
    ...(name === 'shell' ? [name, ...added, ...rest] : [...words, ...added]),
  ].join(' ');
}

const noNaming: Naming = { options: {}, variables: {} };

function optionWords(options: OptionValues): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (!value) return [];
    return value === true ? [`--${name}`] : [`--${name}`, value];
  });
}

/** If this program was started with `sudo -u`, returns a command that does the same. */
export function asSameUser(command: string): string {
  const uid = process.getuid?.() ?? 0;
  if (process.env.SUDO_USER === undefined || uid === 0) return command;
  const keepsVariables = Object.keys(process.env).some((name) => name.startsWith('AWS_'));
  // sudo may refuse to set a variable itself.
  return `sudo ${keepsVariables ? '-E ' : ''}-u ${shellWord(userName(uid))} ${/^\w+=/.test(command) ? 'env ' : ''}${command}`;
}

function userName(uid: number): string {
  try {
    return userInfo().username;
  } catch {
    // The user has no entry in the password file.
    return `#${uid}`;
  }
}
