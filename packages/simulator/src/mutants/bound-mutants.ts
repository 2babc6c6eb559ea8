import type { Mutant } from './mutant.ts';

/**
 * Deliberate faults that show only where something is small, slow, paused, or done in more than one
 * turn.
 */
export const boundMutants: readonly Mutant[] = [
  {
    name: 'ring-loses-its-newest',
    fault: 'a growing ring of transactions loses the origin of the newest one',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: 'engine/requests/writes/pending-transactions.ts',
    find: 'for (let i = this.#head; i < this.#tail; i++) {',
    replace: 'for (let i = this.#head; i < this.#tail - 1; i++) {',
  },
  {
    name: 'purge-takes-a-log-more',
    fault: 'a purge removes the log in which the oldest snapshot that is kept was taken',
    detectedBy: { violation: 'a purge deletes all unneeded files, and no others' },
    file: 'engine/storage/purge.ts',
    find: 'logs.findLast((log) => log.zxid <= zxid)?.zxid ?? zxid',
    replace: 'logs.find((log) => log.zxid > zxid)?.zxid ?? zxid',
  },
  {
    name: 'quota-counts-up-only',
    fault: 'znodes that are deleted stay in the count of their quota',
    detectedBy: { violation: 'trees agree' },
    file: 'engine/tree/quotas/quotas.ts',
    find: 'this.changed(path, start, end, -dataBytes, -1);',
    replace: '',
  },
  {
    name: 'own-syncs-unconfirmed',
    fault: 'a leader answers the syncs of its own clients without asking whether it still leads',
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/replication/leader/leader-broadcast.ts',
    find: 'return this.#rounds.request();',
    replace: 'return 0;',
  },
];
