// The playground runs the shell in a browser, so this file must not lead to a module of Node.
export { CliError, invalidInvocation, reasonOf, UsageError } from './base/cli-error.ts';
export {
  type CommandContext,
  intOption,
  noOptions,
  parseWhole,
  type ShellClient,
  type ShellCommand,
  type ShellPlatform,
} from './base/command.ts';
export { describeOptions, type ParsedCommandLine } from './base/command-line.ts';
export type { Dialect } from './base/dialect.ts';
export {
  escapeJute,
  formatDate,
  formatHexDump,
  formatList,
  formatStat,
  hex,
} from './base/java-text.ts';
export { shellLimits } from './base/limits.ts';
export { parseProperties } from './base/properties.ts';
export { listChildren, liveTreeOf, visitSubtree } from './base/subtree.ts';
export { checkPath } from './base/znode-path.ts';
export { commandNames, ownCommands, shellCommands } from './commands/command-table.ts';
export { createCommand, createZnode } from './commands/create.ts';
export { deleteAllCommand, deleteSubtree } from './commands/delete.ts';
export { getCommand, statCommand } from './commands/get.ts';
export { lsCommand } from './commands/ls.ts';
export { awaitReconnection } from './commands/reconfig.ts';
export { setCommand, setZnode } from './commands/set.ts';
export { Shell, type ShellPorts } from './shell.ts';
export { hasUnpairedQuote, splitWords } from './words.ts';
export { zkCliDialect } from './zkcli-dialect.ts';
