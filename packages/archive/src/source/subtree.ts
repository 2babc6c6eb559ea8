import type { Zxid } from '@meerkat/protocol';
import { requireSoundSnapshot } from './digests.ts';
import { requireElections } from './elections.ts';
import { type ReplayTarget, replaySubtree } from './replay-subtree.ts';
import type { Source } from './source.ts';
import { Subtree, type SubtreeOptions } from './subtree-state.ts';

/**
 * Returns a subtree as it was after a transaction. The rest of the tree is never in memory. The
 * snapshot and the elections on the way are checked against the digests in the log.
 *
 * @param zxid a result of `resolvePoint`
 * @throws ArchiveError when the source lacks that state, or the subtree is too large
 */
export async function subtreeAt(
  source: Source,
  root: string,
  zxid: Zxid,
  options: SubtreeOptions = {},
): Promise<Subtree> {
  const subtree = new Subtree(root, options);
  await replayChecked(source, subtree, zxid);
  return subtree;
}

/** Like `subtreeAt`, for any target. */
export async function replayChecked(
  source: Source,
  target: ReplayTarget,
  zxid: Zxid,
): Promise<void> {
  const { snapshot, elections } = await replaySubtree(source, target, zxid);
  await requireSoundSnapshot(source, snapshot);
  await requireElections(source, elections);
}
