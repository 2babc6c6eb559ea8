// Runs the `meerkat` command. `meerkat server` without options skips the command-line parser, so
// that the server starts faster.
import { followParent, ignoreSignals } from './base/daemon.ts';
import { yieldMemory } from './base/yield-memory.ts';
import { startServer } from './commands/server/start-server.ts';

const [command, ...args] = process.argv.slice(2);
if (/^(server|ensemble|backup (run|supervised|drill))( |$)/.test(`${command} ${args[0]}`))
  ignoreSignals();
followParent();
if (command === 'server' && args.every((arg) => !arg.startsWith('-'))) {
  await startServer(args);
}
// Operators run these beside a full server, where even their own code may not fit.
if (
  /^(doctor|history|locks|log|rules|sessions|shell|snapshot|status|top|undo)$/.test(command ?? '')
)
  await yieldMemory(process.pid, 1000);
const { runProgram } = await import('./program.ts');
await runProgram(process.argv);
