import type { OfflineDatabase } from '@meerkat/engine';
import { ArchiveError } from '../base/archive-error.ts';
import type { Point } from '../base/point.ts';
import { loadSnapshot } from '../source/load-snapshot.ts';
import { type ResolvedPoint, resolvePoint } from '../source/resolve-point.ts';
import type { Source } from '../source/source.ts';
import { rebuildTree } from './rebuild-tree.ts';

/** The state to restore. */
export interface Target extends ResolvedPoint {
  /** `equal`: a server has recorded its digest. `fuzzy`: it may never have existed. */
  readonly digest: 'equal' | 'absent' | 'fuzzy';
}

/**
 * Loads the state at a point into a database.
 *
 * @param fuzzyIsFine whether to accept a snapshot without the log that makes it consistent
 * @throws ArchiveError when the source does not have that state
 */
export async function loadTarget(
  source: Source,
  point: Point,
  database: OfflineDatabase,
  fuzzyIsFine = false,
): Promise<Target> {
  const resolved = await resolvePoint(source, point);
  const snapshot = (await source.snapshots()).findLast(({ zxid }) => zxid === resolved.zxid);
  if (
    snapshot !== undefined &&
    snapshot.coveredZxid === undefined &&
    (await source.logs()).length === 0
  ) {
    const loaded = await loadSnapshot(snapshot, database.target);
    const highestZxid = database.highestZxid(loaded);
    // A Java server may have begun the transaction after the digest.
    if (loaded.digest?.zxid !== snapshot.zxid || highestZxid === snapshot.zxid + 1) {
      if (fuzzyIsFine) return { ...resolved, zxid: highestZxid, digest: 'fuzzy' };
      throw new ArchiveError(
        `Cannot restore ${snapshot.path} without its log: the tree may have changed while it was ` +
          'written, so it may hold a part of a multi. Add the logs, or pass --fuzzy-is-fine.',
      );
    }
  }
  const { isVerified } = await rebuildTree(source, resolved.zxid, database);
  return { ...resolved, digest: isVerified ? 'equal' : 'absent' };
}
