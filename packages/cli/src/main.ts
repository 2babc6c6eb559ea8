// Entry point of the `meerkat` command. `meerkat server` without options skips the command-line
// parser, so that the server starts faster.
import { yieldMemory } from './base/yield-memory.ts';
import { startServer } from './commands/server/start-server.ts';

// npx puts a shell between itself and this process. A signal to npx ends that shell and goes no
// further, so the end of the shell is taken for the signal.
if (process.env.npm_lifecycle_event === 'npx') {
  const shell = process.ppid;
  const watch = setInterval(() => {
    if (process.ppid === shell) return;
    clearInterval(watch);
    process.kill(process.pid, 'SIGTERM');
  }, 100);
  watch.unref();
}

const [command, ...args] = process.argv.slice(2);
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
