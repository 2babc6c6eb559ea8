import type { Mutant } from './mutant.ts';

/**
 * Faults that show only when a bound is reached, a snapshot takes many turns, a disk is slow, logs
 * have a disk of their own, or a client does something unusual that is allowed.
 */
export const rareStateMutants: readonly Mutant[] = [
  {
    name: 'replay-keeps-place',
    fault: 'a replayed creation leaves a znode of the snapshot in its place among its siblings',
    package: 'engine',
    file: 'tree/tree.js',
    find: 'this.#makeNewest(existing);',
    replace: ';',
  },
  {
    name: 'listed-name-stays',
    fault: 'a long list misses the deletion of the first child of a block',
    package: 'engine',
    file: 'tree/walks/long-list.js',
    find: 'czxid < block.czxidMin || czxid',
    replace: 'czxid <= block.czxidMin || czxid',
  },
  {
    name: 'window-drops-proposals',
    fault:
      'the window of recent transactions counts proposals too, and evicts committed ones early',
    package: 'engine',
    file: 'replication/state/recent-transactions.js',
    find: 'while (this.#committed - this.#head > this.#countMax ||',
    replace: 'while (this.#tail - this.#head > this.#countMax ||',
  },
  {
    name: 'piece-loses-rest',
    fault: 'data that does not fit into a snapshot chunk for a learner is dropped',
    package: 'engine',
    file: 'replication/wire/snapshot-stream.js',
    find: 'this.#handedOut += count;',
    replace: 'this.#handedOut += left;',
  },
  {
    name: 'long-transaction-logged',
    fault: 'a transaction may be twice as long as learners accept',
    package: 'engine',
    file: 'requests/writes/write-pipeline.js',
    find: 'if (writer.length <= lengthMax)',
    replace: 'if (writer.length <= 2 * lengthMax)',
  },
  {
    name: 'slot-reused-too-early',
    fault: 'a new client reuses a slot that still has watches, and receives their events',
    package: 'engine',
    file: 'connections/connection-table.js',
    find: 'this.#closedSlots.push(connection.slot);',
    replace:
      'this.#closedSlots.push(connection.slot);\n        this.#freeSlots.push(connection.slot);',
  },
  {
    name: 'snapshot-not-synced',
    fault: 'a snapshot gets its name before it is durable itself',
    package: 'engine',
    file: 'storage/snapshot/snapshot-writer.js',
    find: 'run.file.sync(this.#onSynced);',
    replace: 'this.#onSynced(null);',
  },
  {
    name: 'purge-keeps-newest-log',
    fault: 'a purge removes all logs but the newest one',
    package: 'engine',
    file: 'storage/purge.js',
    find: 'const firstKept = logs.findLast((log) => log.zxid <= zxid)?.zxid ?? zxid;',
    replace: 'const firstKept = logs.at(-1)?.zxid ?? zxid;',
  },
  {
    name: 'last-identity-counts',
    fault: 'a client that logs in again loses the identity that it had',
    package: 'engine',
    file: 'authentication/sign-in.js',
    find: 'const authIds = [...connection.authIds, ...added];',
    replace: 'const authIds = added;',
  },
  {
    name: 'identities-not-forwarded',
    fault: 'a learner forwards requests without the identities of their client',
    package: 'engine',
    file: 'replication/learner/forwarded-writes.js',
    find: 'endPacket(writer, packet, request.authIds);',
    replace: 'endPacket(writer, packet, []);',
  },
  {
    name: 'stalled-not-resumed',
    fault: 'a client is not served again after it has read its backlog',
    package: 'engine',
    file: 'requests/waiting-requests.js',
    find: 'return this.stall(connection);',
    replace: 'return;',
  },
  {
    name: 'closing-session-writes',
    fault: 'a session that is being closed may still write',
    package: 'engine',
    file: 'requests/writes/write-pipeline.js',
    find: 'if (session.closing)\n            return ErrorCode.sessionExpired;',
    replace: '',
  },
  {
    name: 'emptied-container-stays',
    fault:
      'a container that has lost its last child is deleted no sooner than one that never had any',
    package: 'engine',
    file: 'tree/expiring-znodes.js',
    find: 'const isUsed = znodes.createCounter(node) > 0;',
    replace: 'const isUsed = false;',
  },
];
