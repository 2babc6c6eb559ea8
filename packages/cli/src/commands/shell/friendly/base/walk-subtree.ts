import { counted } from '@meerkat/api/text';
import type { Stat } from '@meerkat/client';
import { clientSource, type ReadZnode, type Visit, walkTree } from '@meerkat/client/walk';
import { type CommandContext, checkPath } from '@meerkat/shell';

/** Yields a subtree in batches, and tells the user of unreadable parts. */
export async function* walkSubtree(
  { client, signal, err }: CommandContext,
  root: string,
  { depthMax, withData = false }: { readonly depthMax?: number; readonly withData?: boolean },
): AsyncGenerator<Visit<ReadZnode>[]> {
  checkPath(root);
  // Fails if the root is missing or unreadable.
  await client.getData(root);
  let unreadable = 0;
  for await (const visits of walkTree(clientSource(client, { withData, signal }), root, {
    depthMax,
  })) {
    unreadable += visits.filter(({ znode }) => znode === 'unreadable').length;
    yield visits;
  }
  if (unreadable > 0)
    err(`Skipped the content of ${counted(unreadable, 'znode')} that you cannot read.`);
}

/** Yields the ephemeral znodes of a subtree. */
export async function* walkEphemerals(
  context: CommandContext,
  root: string,
): AsyncGenerator<{ path: string; name: string; stat: Stat }> {
  for await (const visits of walkSubtree(context, root, {})) {
    for (const { path, name, znode } of visits)
      if (znode !== 'unreadable' && znode.stat.ephemeralOwner)
        yield { path, name, stat: znode.stat };
  }
}
