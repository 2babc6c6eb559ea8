import { counted } from '@meerkat/api/text';
import {
  type ExportCounts,
  type ExportedZnode,
  readTree,
  type TreeSource,
} from '@meerkat/api/transfer';
import { CliError, type CommandContext, checkPath, shellLimits } from '@meerkat/shell';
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
  for await (const znode of readTree(source, root, counts)) {
    znodes.push(znode);
    bytes += znodeOverheadBytes + znode.path.length + (znode.data?.length ?? 0);
    if (bytes > shellLimits.subtreeBytesMax) {
      throw new CliError(`${root} is too large for one command. Take its children one by one.`);
    }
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

/** An estimate of the objects of a znode and its ACL. */
const znodeOverheadBytes = 400;
