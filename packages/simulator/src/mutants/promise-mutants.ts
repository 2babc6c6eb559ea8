import type { Mutant } from './mutant.ts';

/** Deliberate faults that lose data only after further faults, or that only delay a client. */
export const promiseMutants: readonly Mutant[] = [
  {
    name: 'vote-before-fsync',
    fault: 'a member stands for election before its log is durable',
    detectedBy: { violation: 'a vote names a durable history' },
    file: 'engine/replication/settle-history.ts',
    find: 'storage.barrier((error) => (error === null ? onDurable() : undefined));',
    replace: 'onDurable();',
  },
  {
    name: 'foreign-voter-not-stored',
    fault: 'a foreign voter is remembered only until the next restart',
    detectedBy: {
      script: 'foreign-disk.test.ts',
      test: 'a foreign member wins no election when the leader fails or returns, or all members restart',
    },
    file: 'engine/replication/trust/foreign-voters.ts',
    find: 'this.#found === null ? [] : [this.#found]',
    replace: '[]',
  },
  {
    name: 'replaced-logs-stay',
    fault: 'the logs of a replaced history are looked for in the snapshot directory',
    detectedBy: { violation: 'no file of a replaced history is left' },
    file: 'engine/storage/adopt-snapshot.ts',
    find: '[...files, ...logs].reverse()',
    replace: '[...files, ...listLogs(disk, snapshots)].reverse()',
  },
  {
    name: 'replay-from-inside-the-walk',
    fault: 'a recovered server replays events of transactions that its snapshot had in part',
    detectedBy: { violation: 'a recovered server replays all missed events, or none' },
    file: 'engine/transactions/transaction-applier.ts',
    find: 'Math.max(fuzzyUpToZxid, this.#state.lastProcessedZxid)',
    replace: 'this.#state.lastProcessedZxid',
  },
  {
    name: 'container-check-by-wall-clock',
    fault: 'a leader stops looking for unused znodes when its wall clock goes back by hours',
    detectedBy: { violation: 'an unused znode is deleted' },
    file: 'engine/requests/leader-duties.ts',
    find: 'this.#deleteContainers(nowMs));',
    replace: 'this.#deleteContainers(this.#clock.wallMs()));',
  },
  {
    name: 'flood-not-held',
    fault: 'a heavy client is never held',
    detectedBy: { violation: 'a light client does not wait for a heavy one' },
    file: 'engine/connections/fair-service.ts',
    find: 'this.#delay(account, waitMs);',
    replace: ';',
  },
  {
    name: 'quota-too-large',
    fault: 'a heavy client gets twice its quota',
    detectedBy: { violation: 'a heavy client gets a quota per ms' },
    file: 'engine/connections/fair-service.ts',
    find: 'this.#quota = limits.quotaUnits;',
    replace: 'this.#quota = 2 * limits.quotaUnits;',
  },
];
