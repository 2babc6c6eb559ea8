// Entry point of the `meerkat` command. `meerkat server` without options skips the command-line
// parser, so that the server starts faster.
import { commandName } from './base/invocation.ts';

const [command, ...args] = process.argv.slice(2);
if (command === 'server' && args.every((arg) => !arg.startsWith('-'))) {
  const { importServer } = await import('./bundles.ts');
  const { runServer } = await importServer();
  process.exit(await runServer(args, { commandName }));
}
const { runProgram } = await import('./program.ts');
await runProgram(process.argv);
