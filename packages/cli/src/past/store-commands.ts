/** Returns commands that read a source, with the key of an encrypted store. */
import { resolve } from 'node:path';
import { shellWord } from '@meerkat/protocol';
import { commandLine, type OptionValues } from '../base/command-line.ts';
import type { TargetOptions } from '../lookup/target-options.ts';

/** @param keyFile null for a store without encryption; default: `MEERKAT_KEY_FILE` */
export function storeCommand(
  words: readonly string[],
  options: OptionValues,
  keyFile: string | null = process.env.MEERKAT_KEY_FILE ?? null,
): string {
  const command = commandLine(words, options);
  return keyFile ? `MEERKAT_KEY_FILE=${shellWord(resolve(keyFile))} ${command}` : command;
}

/** The options that name the past: a source, or else an ensemble. */
export type PastPlace = TargetOptions & { readonly source?: string; readonly store?: string };

/** Returns the command that lists the changes of a znode in the same source. */
export function historyCommand(path: string, options: PastPlace): string {
  return pastCommand(['history', path], options);
}

/** Returns a command that reads the same source. */
export function pastCommand(words: readonly string[], options: PastPlace): string {
  const { source, store } = options;
  if (!source && !store) return commandLine(words, addressOptions(options));
  return storeCommand(words, { source, store: store !== source && store });
}

/** Returns the options with which another command reaches the same ensemble. */
export function addressOptions(options: TargetOptions): OptionValues {
  const { server, url, clientConfiguration, folder } = options;
  return { server, url, folder, 'client-configuration': clientConfiguration };
}
