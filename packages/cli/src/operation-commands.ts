import type { Command } from 'commander';
import { acceptLossCommand } from './accept-loss/accept-loss-command.ts';
import { backupCommand } from './backup/backup-command.ts';
import { doctorCommand } from './doctor/doctor-command.ts';
import { logCommand, snapshotCommand } from './files/file-commands.ts';
import { historyCommands } from './history/history-commands.ts';
import { drillCommand, restoreCommand } from './restore/restore-commands.ts';
import { undoCommand } from './subtree/subtree-commands.ts';

/** Returns the commands for backups, history and data files. Each loads its code when it runs. */
export function operationCommands(): Command[] {
  return [
    doctorCommand(),
    ...historyCommands(),
    backupCommand(),
    restoreCommand(),
    undoCommand(),
    acceptLossCommand(),
    drillCommand(),
    logCommand(),
    snapshotCommand(),
  ];
}
