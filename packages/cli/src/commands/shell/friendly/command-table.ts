import { createCommand, type ShellCommand, shellCommands } from '@meerkat/shell';
import type { FriendlyCommand } from './base/friendly-command.ts';
import { cdCommand } from './commands/cd.ts';
import { cpCommand, mvCommand } from './commands/copy.ts';
import { countingDeleteAllCommand } from './commands/delete-all.ts';
import { diffCommand } from './commands/diff.ts';
import { editCommand } from './commands/edit.ts';
import { findCommand } from './commands/find.ts';
import { formattedGetCommand } from './commands/get.ts';
import { locksCommand } from './commands/locks.ts';
import { longLsCommand } from './commands/ls.ts';
import { sessionsCommand } from './commands/sessions.ts';
import { exportCommand, importCommand } from './commands/transfer.ts';
import { treeCommand } from './commands/tree.ts';

/** The commands that zkCli does not have, in the order of the help. */
export const additionalCommands: readonly FriendlyCommand[] = [
  cdCommand,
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

/** The arguments of those commands of zkCli that do not take one path. */
const zkCliOperands: Readonly<Record<string, NonNullable<ShellCommand['operands']>>> = {
  create: ['path', 'text', 'text'],
  set: ['path', 'text'],
  setAcl: ['path', 'text'],
  close: [],
  config: [],
  reconfig: [],
  version: [],
  whoami: [],
};

/** Returns the kinds of the arguments of a command. */
export function operandsOf(command: FriendlyCommand): NonNullable<ShellCommand['operands']> {
  return command.operands ?? zkCliOperands[command.name] ?? ['path'];
}

/** All commands that need a connection. A later one replaces an earlier one of its name. */
export const friendlyCommands: readonly FriendlyCommand[] = [
  ...shellCommands.values(),
  { ...createCommand, syntax: `[-p] ${createCommand.syntax}` },
  countingDeleteAllCommand,
  formattedGetCommand,
  longLsCommand,
  ...additionalCommands,
];
