import { userInfo } from 'node:os';
import { shellWord } from '@meerkat/protocol';
import { commandName } from './invocation.ts';

/** Options by their names without dashes. True is a flag; empty values are left out. */
export type OptionValues = Readonly<Record<string, string | boolean | null | undefined>>;

/** Returns a command of this program that a user can paste into a shell. */
export function commandLine(words: readonly string[], options: OptionValues = {}): string {
  return [commandName, ...[...words, ...optionWords(options)].map(shellWord)].join(' ');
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
 * Completes the commands in a message. Code that does not know the arguments writes them in
 * backticks, with the placeholders `<zoo.cfg>` and `<store>`. Those that are unknown here stay.
 */
export function completeCommands(message: string, known: KnownArguments): string {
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
  return message.replace(/`meerkat ([\w <>.-]+)`/g, (_, text: string) => {
    const words = text.split(' ').flatMap((word) => values.get(word)?.map(shellWord) ?? word);
    return `\`${[commandName, ...words].join(' ')}\``;
  });
}

function optionWords(options: OptionValues): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    if (!value) return [];
    return value === true ? [`--${name}`] : [`--${name}`, value];
  });
}
