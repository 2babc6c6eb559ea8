import type { Command } from 'commander';

/** Returns the commands for backups, history and data files. Each loads its code when it runs. */
export function operationCommands(): Command[] {
  return [];
}
