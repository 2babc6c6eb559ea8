import type { Mutant } from './mutant.ts';

/** Faults of ClickHouse Keeper's operations. */
export const keeperMutants: readonly Mutant[] = [
  {
    name: 'removal-answers-each-deletion',
    fault: 'the reply to a recursive removal has a result for each of its deletions',
    detectedBy: { violation: 'the reply has no body' },
    file: 'engine/transactions/keeper-receipt.ts',
    find: 'return changeCount;',
    replace: 'return Math.min(1, changeCount);',
  },
  {
    name: 'removal-exceeds-its-limit',
    fault: 'the root of a subtree does not count towards the limit of a recursive removal',
    detectedBy: { violation: 'each watch fires once, in order' },
    file: 'engine/requests/writes/subtree-removal.ts',
    find: 'if (count > limit)',
    replace: 'if (count > limit + 1)',
  },
  {
    name: 'filtered-list-sets-no-watch',
    fault: 'a filtered list loses its watch',
    detectedBy: { violation: 'each watch fires once, in order' },
    file: 'engine/requests/reads/keeper-lists.ts',
    find: 'state.watches.addChild(connection.slot, bytes, start, end);',
    replace: '',
  },
  {
    name: 'keeper-writes-announced-early',
    fault: "Keeper's writes are announced although a voter cannot lead with them",
    detectedBy: {
      script: 'keeper-writes.test.ts',
      test: 'the writes are announced while every voter can lead with them, also if one is down',
    },
    file: 'engine/replication/extensions/keeper-members.ts',
    find: 'view.voters.every(',
    replace: 'view.voters.some(',
  },
];
