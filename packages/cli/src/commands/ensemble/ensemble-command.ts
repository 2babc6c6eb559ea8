import { resolve } from 'node:path';
import { Command } from 'commander';
import { wholeNumber } from '../../base/argument-parsers.ts';

const help = `
Each member is a separate process with its own directory for zoo.cfg and data. Their warnings and
changes of the leader are printed together. A member that exits is restarted after one second, so
you can kill one and watch how clients behave. A member is not restarted when it failed to start
three times in a row or cannot use its configuration or data.

The data is kept, and the same command uses it again. For an ensemble on several machines,
see docs/guides/production.md.

A folder of meerkat init runs with its certificates, users and number of members; --members and
--observers do not apply. This trial is an ensemble folder of its own, in the subdirectory local.

Each member uses three ports, counted from --port; the client ports are first (2181, 2182, 2183).
The consoles get the first free ports from 8080. Your account is a superuser of the consoles, and
of commands such as undo, rules and sessions close.
Exit status: 0 stopped by a signal, 1 all members failed, 2 the ensemble could not be started.

Examples:
  meerkat ensemble    three members, client ports 2181, 2182, 2183
  meerkat ensemble --members 5 --observers 1 --folder larger --port 3000
`;

/** The options as parsed by commander. */
interface ParsedOptions {
  readonly members: number;
  readonly observers: number;
  readonly folder: string;
  readonly port: number;
  readonly verbose?: true;
}

/** `meerkat ensemble`: runs an ensemble for development on this machine. */
export function ensembleCommand(): Command {
  return new Command('ensemble')
    .description('Run several members on this machine, for development')
    .option('-m, --members <count>', 'number of voting members', wholeNumber(1, 15), 3)
    .option('-o, --observers <count>', 'number of observers', wholeNumber(0, 15), 0)
    .option('-f, --folder <folder>', 'directory for configurations and data', 'meerkat-ensemble')
    .option('-p, --port <port>', 'first port; 0 chooses free ports', wholeNumber(0, 65_535), 2181)
    .option('--verbose', 'print the whole logs of the members')
    .addHelpText('after', help)
    .action(async (options: ParsedOptions) => {
      const { runEnsemble } = await import('./run-ensemble.ts');
      process.exit(await runEnsemble({ ...options, folder: resolve(options.folder) }));
    });
}
