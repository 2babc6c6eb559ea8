/** The evidence for a part without an answer that could not write the progress znode. */
import { PathMap, parentOf, type Zxid } from '@meerkat/protocol';
import type { Edit } from '../plan/edit.ts';
import type { LiveZnode, Numbers, ReadableTree } from '../tree/live-tree.ts';
import { Present } from '../tree/present.ts';

/** The numbers of a znode before a part. They show later whether the part has changed it. */
export type Baseline = Pick<
  LiveZnode,
  'czxid' | 'version' | 'aversion' | 'createCounter' | 'childCount'
>;

/** Returns the baselines for the edits of a part. A znode that cannot be read has none. */
export async function readBaselines(
  tree: ReadableTree,
  edits: readonly Edit[],
): Promise<Map<string, Baseline>> {
  const present = new Present({ ...tree, observer: undefined });
  await present.tryToRead(edits.map(baselinePath), false);
  const baselines = new Map<string, Baseline>();
  for (const [path, { czxid, version, aversion, createCounter, childCount }] of present.znodes)
    baselines.set(path, { czxid, version, aversion, createCounter, childCount });
  return baselines;
}

/**
 * Whether the present proves that a part was not written. A part is atomic, so one edit is enough.
 *
 * @param present has the znodes of the baselines and of the edits
 */
export function isUnwritten(
  edits: readonly Edit[],
  baselines: ReadonlyMap<string, Baseline>,
  present: ReadonlyMap<string, LiveZnode>,
): boolean {
  const children = new PathMap<{ created: number; missing: number }>();
  for (const edit of edits) {
    const { type, path } = edit;
    const measured = baselinePath(edit);
    const [baseline, now] = [baselines.get(measured), present.get(measured)];
    if (baseline === undefined || now?.czxid !== baseline.czxid) continue;
    if (type === 'delete') return true;
    if (type === 'set' && now.version === baseline.version) return true;
    if (type === 'setAcl' && now.aversion === baseline.aversion) return true;
    if (type !== 'create') continue;
    const counts = children.get(measured) ?? { created: 0, missing: 0 };
    children.set(measured, counts);
    counts.created++;
    if (!present.has(path)) counts.missing++;
    // Each create advances the parent's counter, and each missing child would have been deleted.
    const creates = (now.createCounter - baseline.createCounter) & 0x7fffffff;
    const deletes = creates - (now.childCount - baseline.childCount);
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
  baselines: ReadonlyMap<string, Baseline>,
  present: ReadonlyMap<string, LiveZnode>,
  minimums: ReadonlyMap<string, Numbers>,
): Zxid[] {
  return edits.flatMap(({ type, path }) => {
    const [baseline, now] = [baselines.get(path), present.get(path)];
    if (now === undefined) return [];
    if (type === 'create') return now.mzxid === now.czxid && now.aversion === 0 ? now.mzxid : [];
    // Behind a curtain, no data shows whether the one write was that of another client.
    if (type !== 'set' || now.czxid !== baseline?.czxid || now.data === undefined) return [];
    const version = Math.max(baseline.version + 1, minimums.get(path)?.version ?? -Infinity);
    return now.version === version ? now.mzxid : [];
  });
}

function baselinePath({ type, path }: Edit): string {
  return type === 'create' ? parentOf(path) : path;
}
