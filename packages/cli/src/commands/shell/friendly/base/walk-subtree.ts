import { counted } from '@meerkat/api/text';
import type { Unread } from '@meerkat/api/transfer';
import type { ChildrenAndStat, Stat } from '@meerkat/client';
import { childPath, znodeName } from '@meerkat/protocol';
import { type CommandContext, checkPath, shellLimits } from '@meerkat/shell';
import { asUnread } from './client-tree.ts';

/** The position of a znode in a walk. */
interface Place {
  readonly path: string;
  readonly name: string;
  /** 0 for the root of the walk. */
  readonly depth: number;
  readonly isLastChild: boolean;
}

/** A znode of a walk. */
export interface WalkedZnode extends Place {
  /** Null when the session cannot read the znode. */
  readonly stat: Stat | null;
}

/**
 * Yields a subtree depth first with sorted siblings, and tells the user of unreadable parts. Skips
 * znodes that are deleted meanwhile.
 */
export async function* walkSubtree(
  { client, signal, err }: CommandContext,
  root: string,
  depthMax: number = Number.POSITIVE_INFINITY,
): AsyncGenerator<WalkedZnode> {
  checkPath(root);
  const name = znodeName(root);
  const stack: (Place & { reply?: ChildrenAndStat | Unread })[] = [
    {
      path: root,
      name,
      depth: 0,
      isLastChild: true,
      reply: await client.getChildrenWithStat(root),
    },
  ];
  let unreadable = 0;
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    signal.throwIfAborted();
    const { reply, ...place } = top;
    if (reply === undefined) {
      const reads = stack.slice(-shellLimits.concurrentReadsMax).map(async (next) => {
        next.reply ??= await client.getChildrenWithStat(next.path).catch(asUnread);
      });
      await Promise.all(reads);
      continue;
    }
    stack.pop();
    if (reply === 'missing') continue;
    yield { ...place, stat: reply === 'unreadable' ? null : reply.stat };
    if (reply === 'unreadable') unreadable++;
    else if (place.depth < depthMax) {
      for (const [at, child] of reply.children.toSorted().reverse().entries()) {
        const path = childPath(place.path, child);
        stack.push({ path, name: child, depth: place.depth + 1, isLastChild: at === 0 });
      }
    }
  }
  if (unreadable > 0)
    err(`Skipped the content of ${counted(unreadable, 'znode')} that you cannot read.`);
}
