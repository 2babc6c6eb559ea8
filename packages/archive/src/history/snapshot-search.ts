import type { PastZnode } from '../base/znode.ts';
import { readSnapshotFile } from '../source/load-snapshot.ts';
import { SnapshotDecoder } from '../source/snapshot-decoder.ts';
import type { SourceSnapshot } from '../source/source.ts';
import type { PathSelection } from './index/path-selection.ts';

/**
 * Streams the first of some snapshots that is not damaged, and collects a fact about selected
 * znodes.
 *
 * @param factOf returns undefined to leave a znode out; the data is valid during the call
 */
export async function searchSnapshots<Fact>(
  snapshots: readonly SourceSnapshot[],
  paths: PathSelection,
  factOf: (znode: PastZnode) => Fact | undefined,
): Promise<Map<string, Fact>> {
  for (const snapshot of snapshots) {
    const facts = new Map<string, Fact>();
    const onZnode = (znode: PastZnode) => {
      const fact = paths.has(znode.path) ? factOf(znode) : undefined;
      if (fact !== undefined) facts.set(znode.path, fact);
    };
    const target = new SnapshotDecoder({ onZnode }, paths.root);
    const result = await readSnapshotFile(await snapshot.open(), snapshot, target);
    if (!('reason' in result)) return facts;
  }
  return new Map();
}
