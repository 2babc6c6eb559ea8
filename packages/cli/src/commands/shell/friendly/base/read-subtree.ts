import { counted } from '@meerkat/api/text';
import { CliError, type CommandContext, checkPath, liveTreeOf } from '@meerkat/shell';
import {
  type ExportCounts,
  type ExportJob,
  type ReadableTree,
  UnreadableError,
} from '@meerkat/subtree';
import { accessAdvice } from './plain-error.ts';
import { totalOf } from './run-series.ts';

/**
 * Yields what `read` makes of a subtree, with all writes that were committed before.
 *
 * @throws CliError when it is partly unreadable: a part must not pass for the whole
 */
export async function* readSubtree<Item>(
  context: CommandContext,
  root: string,
  job: ExportJob,
  read: (tree: ReadableTree, root: string, job: ExportJob) => AsyncIterable<Item>,
): AsyncGenerator<Item> {
  checkPath(root);
  const tree = liveTreeOf(context);
  await tree.sync();
  // Fails if the root is missing or unreadable.
  await context.client.getData(root);
  try {
    yield* read(tree, root, { ...job, total: await totalOf(context, root) });
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    throw new CliError(
      `You cannot read ${error.path}, which is below ${root}: its ACL or a rule keeps you out. ${accessAdvice()}`,
    );
  }
}

/** Tells the user about the ephemeral znodes that a result lacks. */
export function reportEphemerals(
  { ephemerals }: Pick<ExportCounts, 'ephemerals'>,
  { err }: CommandContext,
): void {
  if (ephemerals > 0) err(`Skipped ${counted(ephemerals, 'ephemeral znode')}.`);
}
