import { shellWord } from '@meerkat/protocol';
import { commandName } from './invocation.ts';

/**
 * Options by their names without dashes. True is a flag; false, null and undefined are left out.
 */
export type OptionValues = Readonly<Record<string, string | boolean | null | undefined>>;

/** Returns a command of this program that a user can paste into a shell. */
export function commandLine(words: readonly string[], options: OptionValues = {}): string {
  const optionWords = Object.entries(options).flatMap(([name, value]) => {
    if (typeof value === 'string') return [`--${name}`, value];
    return value ? [`--${name}`] : [];
  });
  return [commandName, ...[...words, ...optionWords].map(shellWord)].join(' ');
}
