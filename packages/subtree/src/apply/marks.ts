/** The evidence for a part without an answer that could not write the progress znode. */
import { PathMap, parentOf, type Zxid } from '@meerkat/protocol';
import type { Edit } from '../plan/edit.ts';
import type { LiveZnode, Numbers, ReadableTree } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';

/** The numbers of a znode before a part. They show later whether the part has changed it. */
export type Mark = Pick<
  LiveZnode,
  'czxid' | 'version' | 'aversion' | 'createCounter' | 'childCount'
>;

/** Returns the marks for the edits of a part. A znode that the session may not read has none. */
export async function readMarks(
  tree: ReadableTree,
  edits: readonly Edit[],
): Promise<Map<string, Mark>> {
  const present = new Present({ ...tree, observer: undefined });
  await present.tryToRead(edits.map(markedPath), false);
  const marks = new Map<string, Mark>();
  for (const [path, { czxid, version, aversion, createCounter, childCount }] of present.znodes)
    marks.set(path, { czxid, version, aversion, createCounter, childCount });
  return marks;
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
  const children = new PathMap<{ created: number; missing: number }>();
  for (const edit of edits) {
    const { type, path } = edit;
    const marked = markedPath(edit);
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

/**
 * Returns the zxids that a written part can have: those of its znodes with no later write.
 *
 * @param minimums those of the plan, to which the part raises the versions
 */
export function possibleZxids(
  edits: readonly Edit[],
  marks: ReadonlyMap<string, Mark>,
  present: ReadonlyMap<string, LiveZnode>,
  minimums: ReadonlyMap<string, Numbers>,
): Zxid[] {
  return edits.flatMap(({ type, path }) => {
    const [mark, now] = [marks.get(path), present.get(path)];
    if (now === undefined) return [];
    if (type === 'create') return now.mzxid === now.czxid && now.aversion === 0 ? now.mzxid : [];
    // Behind a curtain, no data shows whether the one write was that of another client.
    if (type !== 'set' || now.czxid !== mark?.czxid || now.data === undefined) return [];
    const version = Math.max(mark.version + 1, minimums.get(path)?.version ?? -Infinity);
    return now.version === version ? now.mzxid : [];
  });
}

function markedPath({ type, path }: Edit): string {
  return type === 'create' ? parentOf(path) : path;
}
