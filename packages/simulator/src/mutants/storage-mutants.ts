import type { Mutant } from './mutant.ts';

/**
 * Storage faults: snapshots of a tree that changes, replays over them, purges and truncations, logs
 * in a directory of their own.
 */
export const storageMutants: readonly Mutant[] = [
  {
    name: 'snapshot-named-late',
    fault: 'a snapshot is named after the last transaction at its end, not at its beginning',
    detectedBy: { violation: 'trees agree' },
    file: 'engine/storage/snapshot/snapshot-writer.ts',
    find: '    this.ended = true;\n',
    replace: '    this.ended = true;\n    this.zxid = this.#source.lastZxid();\n',
  },
  {
    name: 'cursor-stops-at-the-deleted',
    fault: 'a snapshot ends at a znode that was deleted while it was written',
    detectedBy: {
      script: 'fuzzy-snapshots.test.ts',
      test: 'snapshots written while znodes are created, changed and deleted can be recovered',
    },
    file: 'engine/tree/walks/tree-cursor.ts',
    find: 'if (node === this.#next) this.#next = this.#walk.after(node);',
    replace: 'if (node === this.#next) this.#next = noNode;',
  },
  {
    name: 'deletion-of-the-absent',
    fault:
      'a deletion that is replayed over a snapshot without that znode does not reach its parent',
    detectedBy: {
      script: 'fuzzy-snapshots.test.ts',
      test: 'a snapshot continues behind deleted znodes, and their replay reaches the parent',
    },
    file: 'engine/tree/tree.ts',
    find: 'if (zxid > this.znodes.pzxid(parent)) {',
    replace:
      'if (zxid > this.znodes.pzxid(parent) && this.znodes.find(path, start, end) !== noNode) {',
  },
  {
    name: 'purge-forgets-log-folder',
    fault: 'a purge looks for logs where the snapshots are',
    detectedBy: { violation: 'a purge deletes all unneeded files, and no others' },
    file: 'engine/storage/purge.ts',
    find: 'const logs = listLogs(disk, logDirectory);',
    replace: 'const logs = listLogs(disk, snapshotDirectory);',
  },
  {
    name: 'truncation-forgets-log-folder',
    fault: 'logs are truncated only in the snapshot directory',
    detectedBy: {
      script: 'synchronisation.test.ts',
      test: 'one TRUNC removes what only a former leader has, also from a separate dataLogDir',
    },
    file: 'engine/database/history-replacement.ts',
    find: 'truncateLog(disk, snapshots, logs, point, changer, isSaved)',
    replace: 'truncateLog(disk, snapshots, snapshots, point, changer, isSaved)',
  },
  {
    name: 'hole-is-sent',
    fault: 'a DIFF is sent across a deleted log',
    detectedBy: {
      script: 'lost-files.test.ts',
      test: 'a leader sends no DIFF across a log that is deleted at the end',
    },
    file: 'engine/replication/learner-master/learner-sync.ts',
    find: 'peer < storage.findCompleteZxid() ||',
    replace: 'peer < 0 ||',
  },
  {
    name: 'snapshot-before-its-log',
    fault: 'a snapshot gets its name before the log that it needs is durable',
    detectedBy: {
      script: 'fuzzy-snapshots.test.ts',
      test: 'a snapshot gets its name only when the log has all transactions in it',
    },
    file: 'engine/storage/snapshot/snapshot-writer.ts',
    find: 'this.#options.beforeNaming(this.#onLogDurable);',
    replace: 'this.#onLogDurable(null);',
  },
  {
    name: 'replayed-acl-lost',
    fault: 'a creation that is replayed over a snapshot takes the ACL away from the znode there',
    detectedBy: {
      script: 'fuzzy-snapshots.test.ts',
      test: 'a member that replays a log over a fuzzy snapshot counts each use of an ACL once',
    },
    file: 'engine/tree/tree.ts',
    find: 'nodes.setAclId(existing, aclId);',
    replace: '',
  },
  {
    name: 'shortened-log-is-torn',
    fault: 'a padded log that ends within a record passes for a torn write',
    detectedBy: { script: 'start-table.test.ts', test: 'a padded log is refused wherever' },
    file: 'engine/database/start-table.ts',
    find: '!read.endsInRecord',
    replace: 'true',
  },
  {
    name: 'padding-not-synced',
    fault: 'a group is written into padding that is not durable',
    detectedBy: { script: 'start-table.test.ts', test: 'no power failure makes a log look' },
    file: 'engine/storage/log/transaction-log.ts',
    find: 'sync && this.#position > 0, ',
    replace: 'false, ',
  },
  {
    name: 'lost-chain-unnoticed',
    fault: 'files that have lost their chain pass for those of ZooKeeper',
    detectedBy: { script: 'start-table.test.ts', test: 'row 2.12 refuses' },
    file: 'engine/database/start-table.ts',
    find: 'if (!facts.isChainLost) return null;',
    replace: 'return null;',
  },
  {
    name: 'removed-chain-is-lost',
    fault: 'a crash after an adoption leaves files that seem to have lost their chain',
    detectedBy: { script: 'start-table.test.ts', test: 'row 1.2 ends the same' },
    file: 'engine/database/start-facts.ts',
    find: ' && !isChainRemoved(disk, directories.logs)',
    replace: '',
  },
  {
    name: 'any-loss-is-accepted',
    fault: 'accept-loss also covers files that are lost after the command',
    detectedBy: { script: 'start-table.test.ts', test: 'accept-loss does not cover' },
    file: 'engine/database/start-table.ts',
    find: 'if (exceedsShownLoss(faults, facts))',
    replace: 'if (false)',
  },
  {
    name: 'forgotten-decision-is-taken',
    fault: 'an accept-loss from before the start gives up the later writes of an absent voter',
    detectedBy: { script: 'earlier-decisions.test.ts', test: 'a forgotten accept-loss' },
    file: 'engine/replication/trust/standings.ts',
    find: '!row?.isPresent || row.isForeign || epoch > evidence.own.epoch',
    replace: 'row === undefined',
  },
  {
    name: 'forgotten-decision-ignores-its-epoch',
    fault: 'an accept-loss from before the start gives up later writes of the same epoch',
    detectedBy: { script: 'earlier-decisions.test.ts', test: 'while the others serve' },
    file: 'engine/replication/trust/standings.ts',
    find: 'return wasLeaderless || ',
    replace: 'return true || ',
  },
];
