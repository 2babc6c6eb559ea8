import { type Command, Option } from 'commander';
import { ExitStatus, orders } from '../admin/options.ts';
import { wholeNumber } from '../base/argument-parsers.ts';
import { withConnectionOptions } from './connection-options.ts';

/** Adds the options of a command that asks admin servers. */
export function withAdminOptions(command: Command, kind: keyof typeof timeouts = 'view'): Command {
  return withConnectionOptions(command)
    .option('--json', 'print the answer as JSON')
    .option('--timeout <seconds>', 'time limit of a request', wholeNumber(1, 3600), timeouts[kind]);
}

/** Gives a wrong command line the status 3: a script must not take it for the answer "no". */
export function withExitStatus(command: Command): Command {
  return command.exitOverride(({ exitCode }) =>
    process.exit(exitCode === 0 ? 0 : ExitStatus.noAnswer),
  );
}

/** Returns `--sort`. */
export function sortOption(): Option {
  return new Option('--sort <column>', 'largest first').choices(orders);
}

/** In seconds. A change includes the wait for other members. */
const timeouts = { view: 10, change: 30 };
