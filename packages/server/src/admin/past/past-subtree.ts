import type { PastZnode } from '@meerkat/archive';
import { maskedEntry } from '@meerkat/engine';
import { PathMap, parentOf, type Zxid, znodeName } from '@meerkat/protocol';
import type { LiveZnode, ReadableTree } from '@meerkat/subtree';
import type { Visibility } from '../base/visitor.ts';

/** The methods of a tree that depend on its time. */
export type PastReads = Pick<ReadableTree, 'sync' | 'read' | 'children'>;

/** What a visitor may see of a past subtree. */
export interface PastRights {
  readonly visibilitiesOf: (paths: readonly string[]) => Promise<Visibility[]>;
  /** Whether ACLs keep the hashes of passwords. */
  readonly seesHashes: boolean;
}

/**
 * Returns the reads of a tree that has stood still since `zxid`, so that the export of the present
 * tree also serves a past one.
 *
 * @param znodes a subtree, with each parent before its children
 */
export function pastSubtree(
  znodes: readonly PastZnode[],
  zxid: Zxid,
  { visibilitiesOf, seesHashes }: PastRights,
): PastReads {
  const entries = new PathMap<{ znode: PastZnode; children: string[] }>();
  for (const znode of znodes) {
    if (entries.size > 0) entries.get(parentOf(znode.path))?.children.push(znodeName(znode.path));
    entries.set(znode.path, { znode, children: [] });
  }
  return {
    sync: async () => zxid,
    async read(paths) {
      const visibilities = await visibilitiesOf(paths);
      return paths.map((path, at) => {
        const entry = entries.get(path);
        if (visibilities[at] !== 'data') return 'unreadable';
        return entry ? liveZnodeOf(entry.znode, entry.children.length, seesHashes) : 'missing';
      });
    },
    // A walk lists only the znodes that it could read.
    children: async (path) => ({ children: entries.get(path)?.children ?? [], next: null }),
  };
}

function liveZnodeOf(znode: PastZnode, childCount: number, seesHashes: boolean): LiveZnode {
  const { kind, ttlMs, data, acl } = znode;
  return {
    ...znode,
    dataBytes: data?.length ?? 0,
    acl: seesHashes ? acl : acl.map(maskedEntry),
    isEphemeral: kind === 'ephemeral',
    lifetime: { kind, ttlMs },
    childCount,
  };
}
