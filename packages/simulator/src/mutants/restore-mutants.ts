import type { Mutant } from './mutant.ts';

/** Deliberate faults of restores. The simulation of backups must detect each of them. */
export const restoreMutants: readonly Mutant[] = [
  {
    name: 'restore-from-later-snapshot',
    fault: 'a restore takes a snapshot that covers more than its target',
    detectedBy: { violation: 'a replay begins before its target' },
    file: 'archive/restore/rebuild-tree.ts',
    find: 'loadSnapshotFor(source, zxid, ',
    replace:
      'loadSnapshotFor(source, Math.max(zxid, (await source.snapshots()).findLast((file) => file.zxid <= zxid).coveredZxid), ',
  },
  {
    name: 'restore-keeps-sessions',
    fault: 'a restore keeps sessions and their ephemeral znodes',
    detectedBy: { violation: 'a restored tree has no sessions' },
    file: 'archive/restore/plan-restore.ts',
    find: 'database.removeSessions(zxid);',
    replace: 'database.settleAt(zxid);',
  },
  {
    name: 'restore-keeps-epoch',
    fault: 'a restore stays in the epoch of its target',
    detectedBy: { violation: 'a restore begins a later epoch' },
    file: 'archive/restore/plan-restore.ts',
    find: 'epochAfter(future.epoch);\n  if (epoch <= future.epoch)',
    replace: 'epochOf(target.zxid);\n  if (false)',
  },
  {
    name: 'restore-ignores-old-disk',
    fault: 'a restore raises numbers only above those in the store',
    detectedBy: { violation: 'a restore repeats no number' },
    file: 'archive/restore/plan-restore.ts',
    find: 'new LaterHistory(targetZxid, numbers, access, stored.last)',
    replace: 'new LaterHistory(targetZxid, null, access, stored.last)',
  },
  {
    name: 'restore-without-allowance',
    fault: 'a restore without old disks does not skip ahead',
    detectedBy: { violation: 'a restore repeats no number' },
    file: 'archive/restore/plan-restore.ts',
    find: 'const defaultSkipAhead = 1_000_000;',
    replace: 'const defaultSkipAhead = 0;',
  },
];
