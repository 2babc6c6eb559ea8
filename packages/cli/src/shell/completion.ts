import type { ShellClient } from './base/command.ts';
import { childPath } from './base/znode-path.ts';
import { commandNames, shellCommands } from './command-table.ts';
import { splitWords } from './words.ts';

/**
 * Completes the last word of a line: paths after `/`, options after `-`, otherwise commands.
 * Returns the candidates and the word, as expected by Node's readline.
 */
export async function completeLine(
  line: string,
  client: ShellClient | undefined,
): Promise<[string[], string]> {
  const word = /\S*$/.exec(line)?.[0] ?? '';
  if (word.startsWith('-')) {
    const command = shellCommands.get(splitWords(line)[0] ?? '');
    const options = (command?.options.options ?? []).map(({ name }) => `-${name} `);
    return [options.filter((option) => option.startsWith(word)), word];
  }
  if (!word.startsWith('/')) {
    const names = commandNames.filter((name) => name.startsWith(word));
    return [names.map((name) => `${name} `), word];
  }
  const slash = word.lastIndexOf('/');
  const parent = slash === 0 ? '/' : word.slice(0, slash);
  try {
    const children = (await client?.getChildren(parent)) ?? [];
    const paths = children.map((name) => childPath(parent, name)).sort();
    return [paths.filter((path) => path.startsWith(word)), word];
  } catch {
    // The parent does not exist or cannot be read: there are no candidates.
    return [[], word];
  }
}
