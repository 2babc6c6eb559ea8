/** Returns commands that read a source, with the key of an encrypted store. */
import { resolve } from 'node:path';
import { commandLine, type OptionValues } from '../base/command-line.ts';

/** @param keyFile null for a store without encryption; default: `MEERKAT_KEY_FILE` */
export function storeCommand(
  words: readonly string[],
  options: OptionValues,
  keyFile: string | null = process.env.MEERKAT_KEY_FILE ?? null,
): string {
  return commandLine(words, options, keyFile ? { MEERKAT_KEY_FILE: resolve(keyFile) } : {});
}

/** The options that say where a command reads the past. Without them, it asks the ensemble. */
export interface PastPlace {
  readonly source?: string | undefined;
  readonly store?: string | undefined;
  readonly keyFile?: string | undefined;
  /** The admin server to ask. */
  readonly url?: string | undefined;
}

/** Returns the command that lists the changes of a znode in the same source. */
export function historyCommand(path: string, place: PastPlace): string {
  return pastCommand(['history', path], place);
}

/** Returns a command that reads the same source. */
export function pastCommand(words: readonly string[], place: PastPlace): string {
  const { source, store, keyFile, url } = place;
  if (!source && !store) return commandLine(words, { url });
  return storeCommand(words, { source, store: store !== source && store }, keyFile);
}
