import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Command } from 'commander';
import { type CommandOutline, outlineOf } from '../base/command-outline.ts';
import { buildProgram } from '../program.ts';
import { aliases } from './aliases.ts';

const program = buildProgram();

/** Whether the help and the completions have a command, or a command with an option. */
function isShown(spelling: string): boolean {
  let outline: CommandOutline | undefined = outlineOf(program);
  for (const word of spelling.split(' ')) {
    if (word.startsWith('-')) return !!outline?.options.some(({ flags }) => flags.includes(word));
    outline = outline?.commands.find(({ name }) => name === word);
  }
  return outline !== undefined;
}

function isAccepted(spelling: string): boolean {
  let command: Command | undefined = program;
  for (const word of spelling.split(' ')) {
    if (word.startsWith('-'))
      return !!command?.options.some(({ short, long }) => [short, long].includes(word));
    command = command?.commands.find((each) => each.name() === word);
  }
  return command !== undefined;
}

test('each earlier spelling is accepted, and only its present one is shown', () => {
  for (const { was, now } of aliases)
    assert.deepEqual([isAccepted(was), isShown(was), isShown(now)], [true, false, true], was);
});
