/** Returns commands that read a source, with the key of an encrypted store. */
import { resolve } from 'node:path';
import { shellWord } from '@meerkat/protocol';
import { commandLine, type OptionValues } from '../base/command-line.ts';
import type { ConnectionOptions } from '../connection/connection-options.ts';

/** @param keyFile null for a store without encryption; default: `MEERKAT_KEY_FILE` */
export function storeCommand(
  words: readonly string[],
  options: OptionValues,
  keyFile: string | null = process.env.MEERKAT_KEY_FILE ?? null,
): string {
  const command = commandLine(words, options);
  return keyFile ? `MEERKAT_KEY_FILE=${shellWord(resolve(keyFile))} ${command}` : command;
}

/** Returns the command that lists the changes of a znode in the same source. */
export function historyCommand(
  path: string,
  options: ConnectionOptions & { readonly source?: string; readonly store?: string },
): string {
  const { source, store } = options;
  if (!source && !store) return commandLine(['history', path], addressOptions(options));
  return storeCommand(['history', path], { source, store: store !== source && store });
}

/** Returns the options with which another command reaches the same ensemble. */
export function addressOptions(options: ConnectionOptions): OptionValues {
  const { server, url, clientConfiguration } = options;
  return { server, url, 'client-configuration': clientConfiguration };
}
