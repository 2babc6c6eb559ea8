import type { ShellCommand } from '../base/command.ts';
import { addAuthCommand, getAclCommand, setAclCommand, whoAmICommand } from './acl.ts';
import { createCommand } from './create.ts';
import { deleteAllCommand, deleteCommand } from './delete.ts';
import { getCommand, statCommand } from './get.ts';
import { lsCommand } from './ls.ts';
import { delQuotaCommand, listQuotaCommand, setQuotaCommand } from './quota.ts';
import { configCommand, reconfigCommand } from './reconfig.ts';
import {
  closeCommand,
  getAllChildrenNumberCommand,
  getEphemeralsCommand,
  syncCommand,
  versionCommand,
} from './session.ts';
import { setCommand } from './set.ts';
import { addWatchCommand, removeWatchesCommand } from './watches.ts';

const connectedCommands: readonly ShellCommand[] = [
  addAuthCommand,
  addWatchCommand,
  closeCommand,
  configCommand,
  createCommand,
  deleteAllCommand,
  deleteCommand,
  delQuotaCommand,
  getAclCommand,
  getAllChildrenNumberCommand,
  getCommand,
  getEphemeralsCommand,
  listQuotaCommand,
  lsCommand,
  reconfigCommand,
  removeWatchesCommand,
  setAclCommand,
  setCommand,
  setQuotaCommand,
  statCommand,
  syncCommand,
  versionCommand,
  whoAmICommand,
];

/** Commands that need a connection, by name. */
export const shellCommands: ReadonlyMap<string, ShellCommand> = new Map(
  connectedCommands.map((command) => [command.name, command]),
);

/** Commands of the shell itself, with their syntax in the usage text. */
export const ownCommands: ReadonlyMap<string, string> = new Map([
  ['connect', 'host:port'],
  ['exit', ''],
  ['history', ''],
  ['printwatches', 'on|off'],
  ['quit', ''],
  ['redo', 'cmdno'],
]);

/** The names of all commands, sorted. */
export const commandNames: readonly string[] = [
  ...shellCommands.keys(),
  ...ownCommands.keys(),
].sort();

/** The usage text of zkCli: all commands with their syntax. */
export function usageText(): string {
  const lines = commandNames.map((name) => {
    return `\t${name} ${shellCommands.get(name)?.syntax ?? ownCommands.get(name)}`;
  });
  const first = 'ZooKeeper -server host:port -client-configuration properties-file cmd args';
  return [first, ...lines].join('\n');
}
