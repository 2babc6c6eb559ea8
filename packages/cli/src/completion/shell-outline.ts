import { shellCommands } from '@meerkat/shell';
import { additionalCommands } from '../shell/friendly/command-table.ts';
import { startOptionTable } from '../shell/shell-help.ts';
import { type CommandOutline, candidatesFor } from './command-outline.ts';

/** The options and commands of `meerkat shell`, which has its own parser. */
export const shellOutline: Pick<CommandOutline, 'options' | 'argument'> = {
  options: startOptionTable.map(({ flags, value, description }) => ({
    flags,
    description,
    value: value === undefined ? null : candidatesFor(value),
  })),
  argument: [...shellCommands.keys(), ...additionalCommands.map(({ name }) => name)],
};
