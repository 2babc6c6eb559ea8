import { parentOf } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Edit } from './edit.ts';
import { inBatches, type LiveTree, type LiveZnode, type Write } from './live-tree.ts';

/**
 * The numbers of a znode before a part. They show later whether the part has changed it. A marker
 * znode in each part would be exact, but applications would see it, and it needs a permission.
 */
export type Mark = Pick<
  LiveZnode,
  'czxid' | 'version' | 'aversion' | 'createCounter' | 'childCount'
>;

/**
 * Reads the existing znodes that writes change. Those that the session may not read are left out.
 *
 * @param withParents whether the parents of created znodes count too
 */
export async function readMarks(
  tree: LiveTree,
  writes: readonly Write[],
  withParents: boolean,
): Promise<Map<string, Mark>> {
  const paths = new Set<string>();
  for (const { op, path } of writes) {
    if (op !== 'create') paths.add(path);
    else if (withParents) paths.add(parentOf(path));
  }
  for (const { op, path } of writes) if (op === 'create') paths.delete(path);
  const marks = await inBatches([...paths], async (path): Promise<[string, Mark][]> => {
    const znode = await tree.read(path).catch((error: unknown) => {
      if (!(error instanceof ArchiveError)) throw error;
      return null;
    });
    if (znode === null) return [];
    const { czxid, version, aversion, createCounter, childCount } = znode;
    return [[path, { czxid, version, aversion, createCounter, childCount }]];
  });
  return new Map(marks.flat());
}

/**
 * Whether the present proves that a part was not written. A part is atomic, so one edit is enough.
 *
 * @param present has the znodes of the marks and of the edits
 */
export function isUnwritten(
  edits: readonly Edit[],
  marks: ReadonlyMap<string, Mark>,
  present: ReadonlyMap<string, LiveZnode>,
): boolean {
  const children = new Map<string, { created: number; missing: number }>();
  for (const { type, path } of edits) {
    const marked = type === 'create' ? parentOf(path) : path;
    const [mark, now] = [marks.get(marked), present.get(marked)];
    if (mark === undefined || now?.czxid !== mark.czxid) continue;
    if (type === 'delete') return true;
    if (type === 'set' && now.version === mark.version) return true;
    if (type === 'setAcl' && now.aversion === mark.aversion) return true;
    if (type !== 'create') continue;
    const counts = children.get(marked) ?? { created: 0, missing: 0 };
    children.set(marked, counts);
    counts.created++;
    if (!present.has(path)) counts.missing++;
    // Each create advances the parent's counter, and each missing child would have been deleted.
    const creates = (now.createCounter - mark.createCounter) & 0x7fffffff;
    const deletes = creates - (now.childCount - mark.childCount);
    if (creates < counts.created || deletes < counts.missing) return true;
  }
  return false;
}
