import { joinPaths } from '@meerkat/protocol';
import { apiLimits } from '../base/limits.ts';
import {
  type ExportCounts,
  type ExportedZnode,
  formatEnd,
  formatHeader,
  formatZnode,
} from './export-format.ts';
import { isReserved, type SourceZnode, type TreeSource, type Unread } from './tree-access.ts';
import { type LevelReader, walkLevels } from './walk-levels.ts';

/** Yields the lines of an export, with their line ends. See {@link readTree}. */
export async function* exportTree(
  source: TreeSource,
  root: string,
  counts: ExportCounts = { znodes: 0, ephemerals: 0, unreadable: 0 },
): AsyncGenerator<string> {
  yield formatHeader(root);
  for await (const znode of readTree(source, root, counts)) yield formatZnode(znode);
  yield formatEnd(counts);
}

/**
 * Yields the znodes of a subtree, parents first and siblings sorted. The result is no snapshot:
 * each znode is as it was at some time during the walk. Skips ephemerals and unreadable subtrees,
 * and adds them to `counts`. Skips `/zookeeper` if the root is `/`.
 */
export async function* readTree(
  source: TreeSource,
  root: string,
  counts: ExportCounts = { znodes: 0, ephemerals: 0, unreadable: 0 },
): AsyncGenerator<ExportedZnode> {
  const reader: LevelReader<SourceZnode | Unread> = {
    batchMax: apiLimits.readBatchMax,
    read: (paths) => source.read(paths.map((path) => joinPaths(root, path))),
    isParent: (znode) => typeof znode !== 'string' && znode.numChildren > 0,
    async children(path) {
      const parent = joinPaths(root, path);
      const names = await source.children(parent);
      if (names === 'unreadable') counts.unreadable++;
      if (typeof names === 'string') return [];
      return names.filter((name) => parent !== '/' || !isReserved(`/${name}`)).sort();
    },
  };
  for await (const [path, znode] of walkLevels(reader, '/')) {
    if (znode === 'missing') continue;
    if (znode === 'unreadable') counts.unreadable++;
    else if (znode.isEphemeral) counts.ephemerals++;
    else {
      counts.znodes++;
      yield { path, data: znode.data, acl: znode.acl };
    }
  }
}

/** Reads paths that are relative to `root` in batches, and yields each with its result. */
export async function* readEach<Item extends { readonly path: string }>(
  source: Pick<TreeSource, 'read'>,
  root: string,
  items: readonly Item[],
): AsyncGenerator<[Item, SourceZnode | Unread]> {
  for (let at = 0; at < items.length; at += apiLimits.readBatchMax) {
    const batch = items.slice(at, at + apiLimits.readBatchMax);
    const results = await source.read(batch.map(({ path }) => joinPaths(root, path)));
    for (const [index, item] of batch.entries()) yield [item, results[index] ?? 'missing'];
  }
}
