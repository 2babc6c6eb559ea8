import { observePhase } from '../base/phases.ts';
import { UnreadableError } from '../base/plan-error.ts';
import type { ExportedZnode } from '../plan/plan-import.ts';
import { describe, readRuleReaders } from '../tree/description.ts';
import type { ReadableTree } from '../tree/live-tree.ts';
import { SourceWalk } from '../tree/source-walk.ts';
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

/**
 * Yields the text of an export, in pieces of whole lines. Its last line names a znode that has
 * changed meanwhile. See {@link readTree}.
 */
export async function* exportTree(
  tree: ReadableTree,
  root: string,
  job: ExportJob,
): AsyncGenerator<string, void> {
  const source = await SourceWalk.begin(tree, root);
  let hasHeader = false;
  for await (const znodes of readSource(tree, root, job, source)) {
    const header = hasHeader ? '' : formatHeader(root, znodes[0]?.unknown === undefined);
    hasHeader = true;
    yield header + znodes.map(formatZnode).join('');
  }
  const changedPath = hasHeader ? await source.findChange(tree) : root;
  if (changedPath !== null) job.counts.changed = relativePath(changedPath, root);
  yield (hasHeader ? '' : formatHeader(root)) + formatEnd(job.counts);
}

/** Yields the znodes of a subtree in batches, in the order of `walkTree`, without ephemerals. */
export async function* readTree(
  tree: ReadableTree,
  root: string,
  job: ExportJob,
): AsyncGenerator<ExportedZnode[]> {
  yield* readSource(tree, root, job, await SourceWalk.begin(tree, root));
}

async function* readSource(
  tree: ReadableTree,
  root: string,
  { counts, skipsUnreadable, total, onZnode }: ExportJob,
  source: SourceWalk,
): AsyncGenerator<ExportedZnode[]> {
  const advance = observePhase(tree.observer, { name: 'Reading', unit: 'znode', total });
  const readersAt = await readRuleReaders(tree, root);
  for await (const visits of source.visits(tree)) {
    const znodes: ExportedZnode[] = [];
    for (const { path, znode } of visits) {
      if (znode === 'unreadable' || znode.data === undefined) {
        if (!skipsUnreadable) throw new UnreadableError(path);
        counts.unreadable++;
      } else if (znode.isEphemeral) counts.ephemerals++;
      else {
        const description = describe(znode, readersAt(path));
        znodes.push(Object.assign(description, { path: relativePath(path, root) }));
      }
    }
    counts.znodes += znodes.length;
    if (onZnode) znodes.forEach(onZnode);
    advance(visits.length);
    yield znodes;
  }
}

function relativePath(path: string, root: string): string {
  return root === '/' ? path : path.slice(root.length) || '/';
}
