import { Command } from 'commander';
import type { LocksOptions } from '../../admin/options.ts';
import { wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import { printReport, withAdminOptions } from '../../lookup/admin-options.ts';

const locksHelp = `
Shows the locks, semaphores and elections of Curator, kazoo and Meerkat, and the
leaders of Kafka, HBase, Solr and HDFS.
Exit status: 0 success, 1 no lock matches the path or --waiting, 3 no answer.

Examples:
  meerkat locks --waiting
  meerkat locks /app/locks/report      one lock with its queue and fencing tokens
`;

/** `meerkat locks`. */
export function locksCommand(): Command {
  return withAdminOptions(new Command('locks'))
    .description('Show the holders of locks, and the clients that wait')
    .argument('[path]', 'a lock, or a subtree with locks', znodePath)
    .option('-w, --waiting', 'only locks with waiters')
    .option('-n, --limit <count>', 'number of locks', wholeNumber(1, 1000), 200)
    .addHelpText('after', locksHelp)
    .action((path: string | undefined, options: LocksOptions) =>
      printReport(options, (client, { locksReport }) => locksReport(client, path, options)),
    );
}
