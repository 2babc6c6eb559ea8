import type { Mutant } from './mutant.ts';

/** Deliberate faults of the archiver. The simulation of backups must detect each of them. */
export const backupMutants: readonly Mutant[] = [
  {
    name: 'archive-past-commit',
    fault: 'the archiver stores all logged transactions, also those that are not committed',
    detectedBy: { violation: 'a backup has only committed transactions' },
    file: 'archive/archiver/archiver.ts',
    find: 'let segments = this.#log.segments(position, progress);',
    replace:
      'let segments = this.#log.segments(position, { ...progress, zxid: progress.zxid + 1000 });',
  },
  {
    name: 'archive-without-comparison',
    fault: 'the archiver does not compare the last stored transaction with its own',
    detectedBy: { violation: 'a backup has only committed transactions' },
    file: 'archive/archiver/member.ts',
    find: 'throw forkAt(zxid);',
    replace: '',
  },
  {
    name: 'archive-trusts-new-epoch',
    fault: 'the archiver takes the first transaction of an epoch for the successor of any other',
    detectedBy: { violation: 'The history has forked' },
    file: 'archive/base/gaps.ts',
    find: 'newest === undefined ? snapshots.length === 0 : newest.zxid <= last',
    replace: 'true',
  },
  {
    name: 'archive-ignores-damaged-end',
    fault: 'the archiver takes a damaged record at the end of an epoch for the end of its log',
    detectedBy: { violation: 'The history has forked' },
    file: 'archive/archiver/member-log.ts',
    find: '!ended.some(isDamaged)',
    replace: 'true',
  },
  {
    name: 'archive-ignores-digests',
    fault: 'the archiver crosses an election although the digests show a gap',
    detectedBy: {
      script: 'archived-gaps.test.ts',
      test: 'an archiver does not cross a hidden gap, and begins a range at the next snapshot',
    },
    file: 'archive/archiver/member-log.ts',
    find: "result === 'gap'",
    replace: 'false',
  },
  {
    name: 'prune-removes-needed-segment',
    fault: 'a prune removes the segment in which the oldest full backup lies',
    detectedBy: { violation: 'a drill restores a sound store' },
    file: 'archive/store/prune.ts',
    find: 'else if (previousKey !== undefined) yield previousKey;',
    replace: 'else yield key;',
  },
  {
    name: 'archive-ignores-lost-race',
    fault: 'the archiver continues after its own segment although the store has refused it',
    detectedBy: {
      script: 'archived-gaps.test.ts',
      test: 'an archiver that loses the race for a segment continues behind that of the winner',
    },
    file: 'archive/store/chain.ts',
    find: 'isStored ? segment : await this.read(key)',
    replace: 'segment',
  },
  {
    name: 'spool-without-limit',
    fault: 'the spool grows beyond its limit',
    detectedBy: { violation: 'a full spool takes no more disk space' },
    file: 'archive/archiver/spool.ts',
    find: 'this.sizeBytes >= space.bytesMax',
    replace: 'false',
  },
];
