import { shellCommands } from '@meerkat/shell';
import { type CommandOutline, candidatesFor } from '../../base/command-outline.ts';
import { additionalCommands } from './friendly/command-table.ts';
import { startOptionTable } from './shell-help.ts';

/** The options and commands of `meerkat shell`, which has its own parser. */
export const shellOutline: Pick<CommandOutline, 'options' | 'argument'> = {
  options: startOptionTable.map(({ flags, value, description }) => ({
    flags,
    description,
    value: value === undefined ? null : candidatesFor(value),
  })),
  argument: [...shellCommands.keys(), ...additionalCommands.map(({ name }) => name)],
};
