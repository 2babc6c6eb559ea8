import type { Command } from 'commander';
import { drillCommand, restoreCommand } from './restore/restore-commands.ts';
import { undoCommand } from './subtree/subtree-commands.ts';

/** Returns the commands for backups, history and data files. Each loads its code when it runs. */
export function operationCommands(): Command[] {
  return [restoreCommand(), undoCommand(), drillCommand()];
}
