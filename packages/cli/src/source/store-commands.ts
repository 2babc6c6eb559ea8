/** Returns commands that read a source, with the key of an encrypted store. */
import { resolve } from 'node:path';
import { shellWord } from '@meerkat/protocol';
import { commandLine, type OptionValues } from '../base/command-line.ts';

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
  { source, store }: { readonly source?: string; readonly store?: string },
): string {
  return storeCommand(['history', path], { source, store: store !== source && store });
}
