import { Command } from 'commander';
import { wholeNumber } from '../../base/argument-parsers.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { sortOption, withAdminOptions } from '../../lookup/admin-options.ts';

const topHelp = `
Keys: q quits, s changes the order of the clients, space pauses.
Without a terminal, or with --json, the view is printed once.
Exit status: 0 success, 3 no answer at the start.

Examples:
  meerkat top
  meerkat top --sort bytes --interval 5
`;

/** `meerkat top`. */
export function topCommand(): Command {
  return withAdminOptions(new Command('top'))
    .description('Watch members, load, locks and the busiest clients')
    .option('-i, --interval <seconds>', 'time between updates', wholeNumber(1, 3600), 2)
    .addOption(sortOption().default('load'))
    .addHelpText('after', topHelp)
    .action(lazyAction(async () => (await import('./run-top.ts')).runTop));
}
