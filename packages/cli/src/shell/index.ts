// The shell with the commands of zkCli. The playground runs it in a browser, so this file must not
// lead to a module of Node.
export { Shell, type ShellPorts } from './shell.ts';
export { zkCliDialect } from './zkcli-dialect.ts';
