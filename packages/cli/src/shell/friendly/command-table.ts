import type { FriendlyCommand } from './base/friendly-command.ts';
import { cpCommand, mvCommand } from './commands/copy.ts';
import { diffCommand } from './commands/diff.ts';
import { editCommand } from './commands/edit.ts';
import { findCommand } from './commands/find.ts';
import { locksCommand } from './commands/locks.ts';
import { sessionsCommand } from './commands/sessions.ts';
import { exportCommand, importCommand } from './commands/transfer.ts';
import { treeCommand } from './commands/tree.ts';

/** The commands that zkCli does not have, in the order of the help. */
export const additionalCommands: readonly FriendlyCommand[] = [
  treeCommand,
  findCommand,
  editCommand,
  cpCommand,
  mvCommand,
  diffCommand,
  exportCommand,
  importCommand,
  locksCommand,
  sessionsCommand,
];
