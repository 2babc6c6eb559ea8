import { readdir } from 'node:fs/promises';
import { posix } from 'node:path';
import { ownCommands, type ShellClient, type ShellCommand, shellLimits } from '@meerkat/shell';
import { printable } from '../../base/terminal/printable.ts';

/**
 * Completes the last word of a line to a command, an option, a path or a local file. Returns the
 * candidates and the word, as expected by Node's readline.
 */
export async function completeLine(
  line: string,
  client: ShellClient | undefined,
  commands: ReadonlyMap<string, ShellCommand>,
  workingPath?: string,
): Promise<[string[], string]> {
  // The last word may be empty, or lack its closing quote.
  const words: string[] = line.match(/"[^"]*"?|'[^']*'?|\S+/g) ?? [];
  const word = line.endsWith(words.at(-1) ?? '') ? (words.pop() ?? '') : '';
  const command = commands.get(words[0] ?? '');
  const choose = (names: string[]): [string[], string] => [
    names.filter((name) => name.startsWith(word)).map((name) => `${name} `),
    word,
  ];
  if (word.startsWith('-'))
    return choose(command?.options.options.map(({ name }) => `-${name}`) ?? []);
  const kind = kindAfter(words, command);
  if (kind === 'command') return choose([...commands.keys(), ...ownCommands.keys()].sort());
  if (kind === 'text') return [[], word];
  const prefix = word.replace(/^(["'])(.*?)\1?$/, '$2');
  // At the root, an empty word becomes an absolute path.
  const start = prefix || ((workingPath ?? '/') === '/' ? '/' : '');
  const search = kind === 'file' ? filesWith(prefix) : pathsWith(start, client, workingPath);
  // A parent that does not exist or cannot be read has no candidates.
  return [asWords(await search.catch(() => [])), word];
}

function kindAfter(words: readonly string[], command: ShellCommand | undefined) {
  if (words.length === 0) return 'command';
  if (words.at(-1) === '-file') return 'file';
  const takesValue = (word: string | undefined): boolean =>
    command?.options.options.find(({ name }) => `-${name}` === word)?.takesValue === true;
  if (command === undefined || takesValue(words.at(-1))) return 'text';
  const args = words.filter((word, at) => !word.startsWith('-') && !takesValue(words[at - 1]));
  return command.operands?.[args.length - 1] ?? 'path';
}

/** A path that is complete continues with its children. */
async function pathsWith(
  prefix: string,
  client: ShellClient | undefined,
  workingPath: string | undefined,
): Promise<string[]> {
  if (client === undefined || (workingPath === undefined && !prefix.startsWith('/'))) return [];
  const typedParent = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  const parent = posix.resolve(workingPath ?? '/', typedParent);
  const names = await client.getChildren(parent, { timeoutMs: shellLimits.completionTimeoutMs });
  const paths = names.map((name) => typedParent + name).filter((path) => path.startsWith(prefix));
  const isComplete = paths.length === 1 && paths[0] === prefix;
  return isComplete ? pathsWith(`${prefix}/`, client, workingPath) : paths;
}

async function filesWith(prefix: string): Promise<string[]> {
  const directory = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  const entries = await readdir(directory || '.', { withFileTypes: true });
  return entries
    .map((entry) => `${directory}${entry.name}${entry.isDirectory() ? '/' : ''}`)
    .filter((file) => file.startsWith(prefix));
}

/** Sorts, limits and quotes names. Leaves out those that cannot be typed as one word. */
function asWords(names: readonly string[]): string[] {
  const hasSpaces = names.some((name) => /\s/.test(name));
  const words = names
    .filter((name) => printable(name) === name && !(hasSpaces && name.includes('"')))
    .sort();
  // The first and the last word determine the common prefix that readline inserts.
  const hiddenCount = words.length - shellLimits.candidatesMax + 1;
  if (hiddenCount > 1) {
    const at = shellLimits.candidatesMax - 2;
    words.splice(at, hiddenCount, `${words[at]} and ${hiddenCount - 1} more`);
  }
  return hasSpaces ? words.map((word) => `"${word}"`) : words;
}
