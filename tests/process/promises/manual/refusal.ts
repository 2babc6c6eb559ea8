/** Asks the present parsers of `meerkat` about a use, without running the command. */

import { mock } from 'node:test';
import { ownCommands } from '@meerkat/shell';
import { Command, CommanderError } from 'commander';
import { shellOutline } from '#packages/cli/src/commands/shell/shell-outline.ts';
import { buildProgram } from '#packages/cli/src/program.ts';
import type { CommandUse } from './command-uses.ts';

/** Returns why a use is refused, or null if it is accepted. */
export function refusalOf({ kind, words }: CommandUse): string | null {
  if (words[0] === 'shell') return shellRefusal(words.slice(1));
  return kind === 'line' ? lineRefusal(words) : nameRefusal(words, kind === 'reference');
}

function lineRefusal(words: readonly string[]): string | null {
  try {
    idleProgram().parse(words, { from: 'user' });
    return null;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    // The help and the version also end the parser.
    return error.exitCode === 0 ? null : error.message;
  }
}

/** Builds a parser that has empty actions and no hooks, prints nothing, and throws to exit. */
function idleProgram(): Command {
  const { prototype } = Command;
  const setAction = Reflect.get(prototype, 'action');
  mock.method(prototype, 'action', function (this: Command) {
    return setAction.call(this, () => {});
  });
  mock.method(prototype, 'hook', function (this: Command) {
    return this;
  });
  const silence = (command: Command): Command => {
    command.commands.forEach(silence);
    return command.exitOverride().configureOutput({ writeOut: () => {}, writeErr: () => {} });
  };
  try {
    return silence(buildProgram());
  } finally {
    mock.restoreAll();
  }
}

const program = buildProgram();

/** Checks only the names of the command and of its options. */
function nameRefusal(words: readonly string[], hasNoArguments: boolean): string | null {
  let command = program;
  for (const word of words) {
    const inner = command.commands.find((each) => each.name() === word);
    if (inner !== undefined) command = inner;
    else if (/^--?[a-z]/i.test(word)) {
      const flags = command.createHelp().visibleOptions(command);
      const name = word.replace(/=.*|(?<=^-\w).+/, '');
      if (!flags.some(({ short, long }) => name === short || name === long))
        return `unknown option ${word}`;
    } else if (/^[a-z]/.test(word) && (hasNoArguments || needsVerb(command)))
      return `unknown command ${word}`;
  }
  return null;
}

function needsVerb({ commands, registeredArguments }: Command): boolean {
  return commands.length > 0 && registeredArguments.length === 0;
}

/** The parser of the shell reads the files that it is given, so this asks its lists of names. */
function shellRefusal([word, ...others]: readonly string[]): string | null {
  if (word === undefined) return null;
  if (!word.startsWith('-')) {
    const isKnown = ownCommands.has(word) || [shellOutline.argument].flat().includes(word);
    return isKnown ? null : `unknown command ${word}`;
  }
  if (word.startsWith('-D')) return shellRefusal(others);
  const bare = (flag: string): string => flag.replace(/^--?/, '');
  const option = shellOutline.options.find(({ flags }) => flags.map(bare).includes(bare(word)));
  if (option === undefined) return `unknown option ${word}`;
  return shellRefusal(option.value === null ? others : others.slice(1));
}
