import { backupMutants } from './backup-mutants.ts';
import { boundMutants } from './bound-mutants.ts';
import { crowdMutants } from './crowd-mutants.ts';
import { deadlineMutants } from './deadline-mutants.ts';
import { earlyCommitMutants } from './early-commit-mutants.ts';
import { endlessMutants } from './endless-mutants.ts';
import { historyMutants } from './history-mutants.ts';
import { holdMutants } from './hold-mutants.ts';
import { javaMutants } from './java-mutants.ts';
import { keeperMutants } from './keeper-mutants.ts';
import { livenessMutants } from './liveness-mutants.ts';
import { membershipMutants } from './membership-mutants.ts';
import type { Mutant } from './mutant.ts';
import { promiseMutants } from './promise-mutants.ts';
import { rareStateMutants } from './rare-state-mutants.ts';
import { readMutants } from './read-mutants.ts';
import { recipeMutants } from './recipe-mutants.ts';
import { replayMutants } from './replay-mutants.ts';
import { restoreMutants } from './restore-mutants.ts';
import { sessionMutants } from './session-mutants.ts';
import { slowMutants } from './slow-mutants.ts';
import { standingMutants } from './standing-mutants.ts';
import { storageMutants } from './storage-mutants.ts';
import { subtreeMutants } from './subtree-mutants.ts';

/**
 * Deliberate faults, each of which the simulation has to catch. A fault changes a source file only
 * while Node.js loads it, so the server has no trace of them, not even a switch.
 */
export const mutants: readonly Mutant[] = [
  {
    name: 'ack-before-fsync',
    fault: 'a follower acknowledges proposals before they are durable',
    detectedBy: { violation: 'an acknowledged transaction is durable' },
    file: 'engine/replication/learner/learner-broadcast.ts',
    find: 'Math.min(durable, this.#lastZxid)',
    replace: 'this.#lastZxid',
  },
  {
    name: 'fsync-left-out',
    fault: 'the log is written and not synced before it is called durable',
    detectedBy: { violation: 'an acknowledged transaction is durable' },
    file: 'engine/storage/log/transaction-log.ts',
    find: 'this.#position, sync, this.#onStepDone',
    replace: 'this.#position, false, this.#onStepDone',
  },
  {
    name: 'own-ack-before-fsync',
    fault: 'a leader counts itself before its own log is durable',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/replication/leader/leader-broadcast.ts',
    find: '[ensemble.myId, durableZxid]',
    replace: '[ensemble.myId, this.#context.recent.newestZxid]',
  },
  {
    name: 'commit-on-minority',
    fault: 'one acknowledgement is enough to commit',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/replication/leader/commit-rule.ts',
    find: 'if (tracker.hasAllQuorums(acked)) return number;',
    replace: 'return number;',
  },
  {
    name: 'oracle-outvotes-follower',
    fault: 'a leader that the oracle has chosen commits without its connected follower',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/replication/leader/commit-rule.ts',
    find: 'tracker.hasAllQuorums(acked)',
    replace: 'tracker.hasAllQuorums()',
  },
  {
    name: 'half-is-a-quorum',
    fault: 'half of the voters are enough',
    detectedBy: { violation: 'committed transactions are durable on a quorum' },
    file: 'engine/quorum/quorum-verifier.ts',
    find: 'if (count > this.voters.length / 2)',
    replace: 'if (count >= this.voters.length / 2)',
  },
  {
    name: 'snapshots-are-believed',
    fault: 'the checksum of a snapshot is not compared',
    detectedBy: { violation: 'trees agree' },
    choices: { plain: true },
    file: 'engine/storage/snapshot/snapshot-reader.ts',
    find: 'if (view.getInt32(at) !== 0 || view.getUint32(at + 4) !== checksum)',
    replace: 'if (view.getInt32(at) !== 0)',
  },
  {
    name: 'epoch-too-early',
    fault: 'currentEpoch is written when the epoch is promised, before its history is there',
    detectedBy: { violation: 'a member that reaches a quorum serves' },
    file: 'engine/replication/state/member-context.ts',
    find: 'updateLater(null, file);',
    replace:
      'updateLater(null, file); this.storage.history.updateLater(null, this.epochs.enter(epoch));',
  },
  {
    name: 'current-epoch-not-written',
    fault: 'currentEpoch changes in memory only',
    detectedBy: { violation: 'an epoch is durable before it is promised' },
    file: 'engine/replication/state/epoch-store.ts',
    find: "epochFile(this.#directory, 'currentEpoch', epoch)",
    replace: 'undefined',
  },
  {
    name: 'accepted-epoch-not-written',
    fault: 'a promise to a leader is forgotten by a crash',
    detectedBy: { violation: 'an epoch is durable before it is promised' },
    file: 'engine/replication/state/member-context.ts',
    find: 'this.storage.history.updateLater(null, file);',
    replace: '',
  },
  {
    name: 'new-leader-acked-at-once',
    fault: 'NEWLEADER is acknowledged before the history is durable',
    detectedBy: { violation: 'an acknowledged transaction is durable' },
    file: 'engine/replication/learner/learner.ts',
    find: 'context.storage.barrier((error) => {\n      if (this.#state !== ',
    replace: '((done) => done(null))((error) => {\n      if (this.#state !== ',
  },
  {
    name: 'truncated-suffix-kept',
    fault: 'a learner that is ahead keeps transactions that the leader does not have',
    detectedBy: {
      script: 'synchronisation.test.ts',
      test: 'one TRUNC removes what only a former leader has, also from a separate dataLogDir',
    },
    file: 'engine/replication/learner-master/sync-plan.ts',
    find: "return { kind: 'TRUNC', zxid: last, from: end, disk: false };",
    replace: "return { kind: 'DIFF', zxid: peer, from: end, disk: false };",
  },
  {
    name: 'truncation-in-memory-only',
    fault: 'TRUNC reloads the database without truncating the log',
    detectedBy: { script: 'synchronisation.test.ts', test: 'ZOOKEEPER-3701:' },
    file: 'engine/database/history-replacement.ts',
    find: 'truncateLog(disk, snapshots, logs, point, changer, isSaved)',
    replace: 'point',
  },
  {
    name: 'diff-one-short',
    fault: 'a DIFF begins one transaction too late',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: 'engine/replication/learner-master/sync-plan.ts',
    find: 'recent.numberFrom(asZxid(peer + 1))',
    replace: 'Math.min(recent.numberFrom(asZxid(peer + 1)) + 1, end)',
  },
  {
    name: 'snapshot-onto-old-tree',
    fault: 'a snapshot from the leader is loaded on top of the old state',
    detectedBy: { violation: 'sessions agree' },
    file: 'engine/database/database.ts',
    find: 'this.#state.tree.reset();\n    this.#state.sessions.clear();',
    replace: 'this.#state.tree.reset();',
  },
  {
    name: 'uptodate-without-quorum',
    fault: 'a learner serves before a quorum has the history',
    detectedBy: { violation: 'a learner serves after its leader' },
    file: 'engine/replication/leader/leader.ts',
    find: 'return this.#serveWhenSynced();',
    replace: 'return this.broadcast.startServing(link), this.#serveWhenSynced();',
  },
  {
    name: 'stale-leader-serves',
    fault: 'a leader that has lost its quorum keeps serving',
    detectedBy: { violation: 'an isolated member stops serving' },
    file: 'engine/replication/liveness/deadlines.ts',
    find: 'Math.min(syncLimitMs - waitedMs, returnMs)',
    replace: 'Infinity',
  },
  {
    name: 'stale-follower-serves',
    fault: 'a follower with a silent leader keeps serving',
    detectedBy: {
      script: 'ended-sessions.test.ts',
      test: 'a leader that is cut off tells no client that its session has expired',
    },
    file: 'engine/replication/liveness/deadlines.ts',
    find: 'limitMs - waitedMs',
    replace: '1000 * limitMs - waitedMs',
  },
  {
    name: 'election-by-id',
    fault: 'votes are compared by id alone',
    detectedBy: { violation: 'a connected majority serves' },
    file: 'engine/election/vote.ts',
    find: 'if (a.zxid !== b.zxid) return a.zxid > b.zxid;',
    replace: '',
  },
  {
    name: 'proposals-dropped',
    fault: 'logged proposals do not count in the vote of a member',
    detectedBy: {
      script: 'short-cuts.test.ts',
      test: 'a proposal that is not applied counts in the election, and is answered once',
    },
    file: 'engine/replication/candidate.ts',
    find: 'epochs.historyEnd(lastZxid)',
    replace: 'epochs.historyEnd(context.state.lastProcessedZxid)',
  },
  {
    name: 'replay-one-short',
    fault: 'recovery leaves out the last transaction of a log that was closed cleanly',
    detectedBy: { violation: 'a disk that lost nothing is trusted' },
    file: 'engine/storage/log/log-replay.ts',
    find: 'if (zxid <= this.lastZxid) {',
    replace: 'if (zxid <= this.lastZxid || zxid % 16 === 15) {',
  },
  {
    name: 'sequence-off-by-one',
    fault: 'the numbers of sequential znodes begin one too low after the first',
    detectedBy: { violation: 'replies match the history' },
    file: 'engine/requests/writes/create-request.ts',
    find: 'writeSequentialSuffix(counter, ',
    replace: 'writeSequentialSuffix(counter > 5 ? counter - 1 : counter, ',
  },
  {
    name: 'multi-by-halves',
    fault: 'a failed multi keeps the operations before its error',
    detectedBy: { violation: 'replies match the history' },
    file: 'engine/transactions/transaction-applier.ts',
    find: 'failed = reader.readInt() === OpCode.error || failed;',
    replace: 'reader.readInt();',
  },
  {
    name: 'version-not-checked',
    fault: 'setData takes any version',
    detectedBy: { violation: 'the result of a write follows from the previous state' },
    file: 'engine/requests/writes/prepare-set.ts',
    find: 'return ErrorCode.quotaExceeded;\n  if (version !== -1 && version !== record.version)',
    replace: 'return ErrorCode.quotaExceeded;\n  if (version < -1)',
  },
  {
    name: 'ephemerals-stay',
    fault: 'the ephemeral znodes of a session stay when it ends',
    detectedBy: { violation: 'no watch is lost' },
    file: 'engine/transactions/transaction-applier.ts',
    find: 'const owned = tree.ephemerals.of(this.#sessionHi, this.#sessionLo);',
    replace: 'const owned = [];',
  },
  {
    name: 'learners-pings-unheard',
    fault: 'the leader ignores the active sessions that its learners report',
    detectedBy: { violation: 'a session does not expire while its client is active' },
    file: 'engine/replication/leader/learner-requests.ts',
    find: 'reporter: SessionReporter | null = null,\n  ): void {',
    replace: 'reporter: SessionReporter | null = null,\n  ): void {\n    return;',
  },
  {
    name: 'old-deadlines-count',
    fault: 'a new leader does not restart the session timeouts',
    detectedBy: { violation: 'a session does not expire while its client is active' },
    file: 'engine/sessions/session-expirer.ts',
    find: 'this.#sessions.expiry.touch(session, nowMs, session.timeoutMs);',
    replace: 'this.#sessions.expiry.touch(session, nowMs, 1);',
  },
  {
    name: 'useless-not-looked-at-again',
    fault: 'unused containers and TTL znodes are deleted despite pending writes',
    detectedBy: {
      script: 'useless-znodes.test.ts',
      test: 'a TTL znode that is being changed is not deleted for its age',
    },
    file: 'engine/requests/writes/prepare-delete.ts',
    find: 'if (!isUseless(record, context))',
    replace: 'if (false)',
  },
  {
    name: 'dead-session-revalidated',
    fault: 'a follower resumes a session that has ended',
    detectedBy: { violation: 'sessions agree' },
    file: 'engine/replication/learner/forwarded-writes.ts',
    find: "result === 'lives' ? this.#sessions.track",
    replace: 'true ? this.#sessions.track',
  },
  {
    name: 'reads-overtake-writes',
    fault: "reads do not wait for the same connection's writes",
    detectedBy: { violation: 'replies come in the order of the requests' },
    file: 'engine/requests/read-dispatcher.ts',
    find: 'const isBehind = connection.pendingWrites > 0 || connection.deferredCount > 0;',
    replace: 'const isBehind = connection.deferredCount > 0;',
  },
  {
    name: 'sync-not-forwarded',
    fault: 'a learner answers a sync by itself',
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/replication/learner/forwarded-writes.ts',
    find: 'preparesSyncs = true',
    replace: 'preparesSyncs = false',
  },
  {
    name: 'watch-dropped-on-reconnect',
    fault: 'a server does not restore the data watches of a reconnecting client',
    detectedBy: { violation: 'no watch is lost' },
    file: 'engine/requests/reads/watch-operations.ts',
    find: 'writeNotification(events, event, bytes, start, end, -1);\n      else if (fits(start, end)) watches.addData(slot, bytes, start, end);',
    replace: 'writeNotification(events, event, bytes, start, end, -1);',
  },
  {
    name: 'missed-events-not-made-up',
    fault: 'a reconnecting client does not receive the events that it missed',
    detectedBy: { violation: 'restored watches report missed changes' },
    file: 'engine/requests/reads/watch-operations.ts',
    find: 'if (exists) writeNotification(events, EventType.nodeCreated, bytes, start, end, -1);\n      else if',
    replace: 'if',
  },
  {
    name: 'parent-not-told',
    fault: 'child watches do not fire on deletions',
    detectedBy: { violation: 'no watch is lost' },
    file: 'engine/watches/watch-table.ts',
    find: 'this.#deliver(EventType.nodeDeleted, bytes, start, end, zxid, AclOf.node, sink);\n    this.#fireParent(bytes, start, end, zxid, sink);',
    replace: 'this.#deliver(EventType.nodeDeleted, bytes, start, end, zxid, AclOf.node, sink);',
  },
  {
    name: 'client-forgets-watches',
    fault: 'the client library does not set its watches again on a new connection',
    detectedBy: { violation: 'no watch is lost' },
    file: 'client/session/session-requests.ts',
    find: 'if (rearmWatches)',
    replace: 'if (!rearmWatches)',
  },
  ...historyMutants,
  ...standingMutants,
  ...holdMutants,
  ...readMutants,
  ...earlyCommitMutants,
  ...keeperMutants,
  ...livenessMutants,
  ...slowMutants,
  ...javaMutants,
  ...boundMutants,
  ...crowdMutants,
  ...deadlineMutants,
  ...membershipMutants,
  ...endlessMutants,
  ...rareStateMutants,
  ...sessionMutants,
  ...replayMutants,
  ...storageMutants,
  ...promiseMutants,
  ...recipeMutants,
  ...backupMutants,
  ...restoreMutants,
  ...subtreeMutants,
];

/**
 * @param argument its name in the error
 * @throws Error if no deliberate fault has this name
 */
export function mutantNamed(name: string, argument: string): Mutant {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant !== undefined) return mutant;
  throw new Error(
    `Cannot simulate: ${argument} is ${name}, expected a name from packages/simulator/src/mutants/`,
  );
}
