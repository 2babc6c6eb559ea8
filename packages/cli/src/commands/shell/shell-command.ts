import { Command } from 'commander';

/** The shell parses its own arguments, since zkCli's long options have one hyphen. */
export function shellCommand(): Command {
  return new Command('shell')
    .description('Run zkCli commands: interactively, from a script, or a single one')
    .usage('[options] [command [argument...]]')
    .argument('[arguments...]')
    .helpOption(false)
    .allowUnknownOption()
    .passThroughOptions()
    .action(async (args: string[]) => {
      const { runShell } = await import('./run-shell.ts');
      const exitCode = await runShell(args);
      // Exits although stdin may be open, but only after the output has been written.
      process.stdout.write('', () => process.exit(exitCode));
    });
}
