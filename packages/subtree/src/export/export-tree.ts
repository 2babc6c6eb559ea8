import { observePhase } from '../base/phases.ts';
import { UnreadableError } from '../base/plan-error.ts';
import type { ExportedZnode } from '../plan/plan-import.ts';
import { type ReadableTree, walkLiveTree } from '../tree/live-tree.ts';
import { type ExportCounts, formatEnd, formatHeader, formatZnode } from './export-format.ts';

/** The options of an export, and its result. */
export interface ExportJob {
  /** Is brought up to date while the subtree is read. */
  readonly counts: ExportCounts;
  /** Whether an unreadable subtree is counted and left out. Otherwise it is an UnreadableError. */
  readonly skipsUnreadable?: boolean;
  /** Number of znodes, if that is known. */
  readonly total?: number | undefined;
  readonly onZnode?: (znode: ExportedZnode) => void;
}

/** Yields the text of an export, in pieces of whole lines. See {@link readTree}. */
export async function* exportTree(
  tree: ReadableTree,
  root: string,
  job: ExportJob,
): AsyncGenerator<string> {
  yield formatHeader(root);
  for await (const znodes of readTree(tree, root, job)) yield znodes.map(formatZnode).join('');
  yield formatEnd(job.counts);
}

/** Yields the znodes of a subtree in batches, in the order of `walkTree`, without ephemerals. */
export async function* readTree(
  tree: ReadableTree,
  root: string,
  { counts, skipsUnreadable, total, onZnode }: ExportJob,
): AsyncGenerator<ExportedZnode[]> {
  const advance = observePhase(tree.observer, { name: 'Reading', unit: 'znode', total });
  const rootLength = root === '/' ? 0 : root.length;
  for await (const visits of walkLiveTree(tree, root, true)) {
    const znodes: ExportedZnode[] = [];
    for (const { path, znode } of visits) {
      if (znode === 'unreadable' || znode.data === undefined) {
        if (!skipsUnreadable) throw new UnreadableError(path);
        counts.unreadable++;
      } else if (znode.isEphemeral) counts.ephemerals++;
      else znodes.push({ path: path.slice(rootLength) || '/', data: znode.data, acl: znode.acl });
    }
    counts.znodes += znodes.length;
    if (onZnode) znodes.forEach(onZnode);
    advance(visits.length);
    yield znodes;
  }
}
