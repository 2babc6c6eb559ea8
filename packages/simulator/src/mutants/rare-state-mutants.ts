import type { Mutant } from './mutant.ts';

/**
 * Faults that show only when a bound is reached, a snapshot takes many turns, a disk is slow, logs
 * have a disk of their own, or a client does something unusual that is allowed.
 */
export const rareStateMutants: readonly Mutant[] = [
  {
    name: 'full-counter-mispredicted',
    fault: 'a leader predicts a new pzxid for a parent whose counter is full',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: 'engine/requests/writes/prepare-create.ts',
    find: 'if (counter > parent.createCounter)',
    replace: 'if (true)',
  },
  {
    name: 'replay-keeps-place',
    fault: 'a replayed creation leaves a znode of the snapshot in its place among its siblings',
    detectedBy: { violation: "a session's znodes are in the order of creation" },
    file: 'engine/tree/tree.ts',
    find: 'this.#makeNewest(existing);',
    replace: ';',
  },
  {
    name: 'listed-name-stays',
    fault: 'a long list misses the deletion of the first child of a block',
    detectedBy: { violation: 'a list that is written is complete' },
    file: 'engine/tree/walks/long-list.ts',
    find: 'czxid < block.czxidMin || czxid',
    replace: 'czxid <= block.czxidMin || czxid',
  },
  {
    name: 'window-drops-proposals',
    fault:
      'the window of recent transactions counts proposals too, and evicts committed ones early',
    detectedBy: { violation: 'the transaction is kept' },
    file: 'engine/replication/state/recent-transactions.ts',
    find: 'this.#committed - this.#head > this.#countMax ||',
    replace: 'this.#tail - this.#head > this.#countMax ||',
  },
  {
    name: 'piece-loses-rest',
    fault: 'data that does not fit into a snapshot chunk for a learner is dropped',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: 'engine/replication/wire/snapshot-stream.ts',
    find: 'this.#handedOut += count;',
    replace: 'this.#handedOut += left;',
  },
  {
    name: 'long-transaction-logged',
    fault: 'a transaction may be twice as long as learners accept',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: 'engine/requests/writes/write-pipeline.ts',
    find: 'if (writer.length <= context.lengthMax)',
    replace: 'if (writer.length <= 2 * context.lengthMax)',
  },
  {
    name: 'slot-reused-too-early',
    fault: 'a new client reuses a slot that still has watches, and receives their events',
    detectedBy: { violation: 'each watch fires once, in order' },
    file: 'engine/connections/connection-table.ts',
    find: 'this.#closedSlots.push(connection.slot);',
    replace:
      'this.#closedSlots.push(connection.slot);\n        this.#freeSlots.push(connection.slot);',
  },
  {
    name: 'snapshot-not-synced',
    fault: 'a snapshot gets its name before it is durable itself',
    detectedBy: { violation: 'a disk that lost nothing can be recovered' },
    file: 'engine/storage/snapshot/snapshot-writer.ts',
    find: 'run.file.sync(this.#onSynced);',
    replace: 'this.#onSynced(null);',
  },
  {
    name: 'purge-keeps-newest-log',
    fault: 'a purge removes all logs but the newest one',
    detectedBy: { violation: 'a purge deletes all unneeded files, and no others' },
    file: 'engine/storage/purge.ts',
    find: 'const firstKept = logs.findLast((log) => log.zxid <= zxid)?.zxid ?? zxid;',
    replace: 'const firstKept = logs.at(-1)?.zxid ?? zxid;',
  },
  {
    name: 'last-identity-counts',
    fault: 'a client that logs in again loses the identity that it had',
    detectedBy: { violation: 'trees agree' },
    file: 'engine/authentication/sign-in.ts',
    find: 'const authIds = [...connection.authIds, ...added];',
    replace: 'const authIds = added;',
  },
  {
    name: 'identities-not-forwarded',
    fault: 'a learner forwards requests without the identities of their client',
    detectedBy: { violation: 'the result of a write follows from the previous state' },
    file: 'engine/replication/wire/forwarded-request.ts',
    find: 'endPacket(writer, packet, request.authIds);',
    replace: 'endPacket(writer, packet, []);',
  },
  {
    name: 'stalled-not-resumed',
    fault: 'a client is not served again after it has read its backlog',
    detectedBy: { violation: 'replies come in the order of the requests' },
    file: 'engine/requests/waiting-requests.ts',
    find: 'return this.stall(connection);',
    replace: 'return;',
  },
  {
    name: 'closing-session-writes',
    fault: 'a session that is being closed may still write',
    detectedBy: { violation: 'only living sessions write' },
    file: 'engine/requests/writes/write-pipeline.ts',
    find: 'if (session.closing) return ErrorCode.sessionExpired;',
    replace: '',
  },
  {
    name: 'emptied-container-stays',
    fault:
      'a container that has lost its last child is deleted no sooner than one that never had any',
    detectedBy: { violation: 'an unused znode is deleted' },
    file: 'engine/tree/expiring-znodes.ts',
    find: 'const isUsed = znodes.createCounter(node) > 0;',
    replace: 'const isUsed = false;',
  },
];
