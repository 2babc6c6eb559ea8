import { ownCommands } from '@meerkat/shell';
import { diffChars } from 'diff';

/** Returns one line about an unknown command, with the nearest known one. */
export function unknownCommandText(name: string, commands: ReadonlyMap<string, unknown>): string {
  const meant = synonyms.get(name) ?? nearest(name, [...commands.keys(), ...ownCommands.keys()]);
  const advice = meant === undefined ? 'List all with: help' : `Did you mean "${meant}"?`;
  return `There is no command "${name}". ${advice}`;
}

/** Two added or removed letters cover one wrong letter, and two swapped ones. */
function nearest(typed: string, names: readonly string[]): string | undefined {
  const within = (maxEditLength: number): string[] =>
    names.filter(
      (name) => diffChars(typed, name, { ignoreCase: true, maxEditLength }) !== undefined,
    );
  const letters = (word: string): string => word.toLowerCase().split('').sort().join('');
  const near = within(2);
  return (
    near.find((name) => letters(name) === letters(typed)) ??
    within(1)[0] ??
    near[0] ??
    names.find((name) => name.startsWith(typed))
  );
}

/** Commands of Unix, and of earlier versions of zkCli. */
const synonyms = new Map([
  ['cat', 'get'],
  ['grep', 'find -data'],
  ['ls2', 'ls -s'],
  ['mkdir', 'create -p'],
  ['rm', 'delete'],
  ['rmr', 'deleteall'],
  ['touch', 'create'],
]);
