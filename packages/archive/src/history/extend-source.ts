import { recordAt } from '../source/read-records.ts';
import type { Source } from '../source/source.ts';
import { firstDifference } from '../values/value-text.ts';

/**
 * Adds the older files of a store to those of a member. Returns null unless the store has the
 * member's oldest record, byte for byte: equal zxids do not prove that it is the same history.
 */
export async function extendSource(local: Source, store: Source): Promise<Source | null> {
  const [localLogs, storedLogs] = [await local.logs(), await store.logs()];
  const firstZxid = localLogs[0]?.zxid;
  if (firstZxid === undefined) return null;
  const olderLogs = storedLogs.filter(({ zxid }) => zxid < firstZxid);
  // A store that starts later has no older files, but it has the authors from other members.
  const sharedZxid = olderLogs.length > 0 ? firstZxid : (storedLogs[0]?.zxid ?? firstZxid);
  const record = await recordAt(localLogs, sharedZxid);
  if (!record || firstDifference(record, await recordAt(storedLogs, sharedZxid)) >= 0) return null;
  const snapshots = await local.snapshots();
  const oldestZxid = snapshots[0]?.zxid ?? Infinity;
  const olderSnapshots = (await store.snapshots()).filter(({ zxid }) => zxid < oldestZxid);
  return {
    ...store,
    ...local,
    name: `${local.name} with ${store.name}`,
    logs: async () => [...olderLogs, ...localLogs],
    snapshots: async () => [...olderSnapshots, ...snapshots],
  };
}
