import { counted } from '@meerkat/api/text';
import {
  type ExportCounts,
  type ExportedZnode,
  readTree,
  type TreeSource,
} from '@meerkat/api/transfer';
import { CliError, type CommandContext, checkPath, shellLimits } from '@meerkat/shell';
import { terminalProgress } from '../../../../base/terminal/progress.ts';
import { clearStatus, hasStatusLine } from '../../../../base/terminal/status-line.ts';
import { clientTree } from './client-tree.ts';

/** The persistent znodes of a subtree, parents first. */
export interface Subtree {
  readonly znodes: readonly ExportedZnode[];
  readonly counts: ExportCounts;
}

/**
 * Reads a subtree into memory, with all writes that were committed before.
 *
 * @throws CliError when it is too large or partly unreadable: a part must not pass for the whole
 */
export async function loadSubtree(
  context: CommandContext,
  root: string,
  source: TreeSource = clientTree(context),
): Promise<Subtree> {
  const { client } = context;
  checkPath(root);
  // Fails if the root is missing or unreadable.
  await client.getData(root);
  if (client.state.status !== 'connectedReadOnly') await client.sync(root);
  const counts = { znodes: 0, ephemerals: 0, unreadable: 0 };
  const znodes: ExportedZnode[] = [];
  let bytes = 0;
  const show = terminalProgress();
  const phase = { name: 'Reading', unit: 'znode', total: await countForProgress(context, root) };
  try {
    for await (const znode of readTree(source, root, counts)) {
      znodes.push(znode);
      show(phase, znodes.length + counts.ephemerals);
      bytes += znodeOverheadBytes + znode.path.length + (znode.data?.length ?? 0);
      if (bytes > shellLimits.subtreeBytesMax) {
        throw new CliError(`${root} is too large for one command. Take its children one by one.`);
      }
    }
  } finally {
    clearStatus();
  }
  if (counts.unreadable > 0) {
    throw new CliError(
      `You cannot read ${counted(counts.unreadable, 'znode')} below ${root}, as tree shows. Sign in with addauth.`,
    );
  }
  return { znodes, counts };
}

/** Tells the user about the ephemeral znodes that a subtree lacks. */
export function reportEphemerals({ counts }: Subtree, { err }: CommandContext): void {
  if (counts.ephemerals > 0) err(`Skipped ${counted(counts.ephemerals, 'ephemeral znode')}.`);
}

/** The server may have to walk the subtree, so it is asked only for a terminal. */
async function countForProgress(
  { client }: CommandContext,
  root: string,
): Promise<number | undefined> {
  return hasStatusLine() ? 1 + (await client.getAllChildrenNumber(root)) : undefined;
}

/** An estimate of the objects of a znode and its ACL. */
const znodeOverheadBytes = 400;
