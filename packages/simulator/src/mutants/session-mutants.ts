import type { Mutant } from './mutant.ts';

/**
 * Faults of sessions, watches and syncs: mostly of clients that leave, come back, or go to another
 * member.
 */
export const sessionMutants: readonly Mutant[] = [
  {
    name: 'leader-shortens-timeout',
    fault: "a leader applies its own maxSessionTimeout to a learner's sessions",
    detectedBy: { violation: 'a session does not expire while its client is active' },
    file: 'engine/replication/leader/learner-requests.ts',
    find: 'return Math.max(timeoutMs, ',
    replace: 'return Math.max(Math.min(timeoutMs, this.#context.config.maxSessionTimeoutMs), ',
  },
  {
    name: 'multi-does-not-upgrade',
    fault: 'a multi that creates an ephemeral znode leaves a local session local',
    detectedBy: { violation: 'replies match the history' },
    file: 'engine/requests/writes/local-session-rules.ts',
    find: 'if (isEphemeral(readFlags(reader))) return true;',
    replace: 'readFlags(reader);',
  },
  {
    name: 'moved-session-locked-out',
    fault: 'the leader does not note to which learner a session has moved',
    detectedBy: { violation: 'a session moves with its client' },
    file: 'engine/replication/leader/learner-requests.ts',
    find: 'session.owner = link;\n      state',
    replace: 'state',
  },
  {
    name: 'any-password-resumes',
    fault: 'a session is resumed with any password',
    detectedBy: { violation: 'no role or connection is lost without faults' },
    file: 'engine/requests/handshake.ts',
    find: "if (verdict === 'wrong')",
    replace: 'if (request.passwd === null)',
  },
  {
    name: 'public-password-resumes',
    fault: 'a session is resumed with the password that follows from its id',
    detectedBy: { violation: 'no role or connection is lost without faults' },
    file: 'engine/requests/handshake.ts',
    find: "if (verdict === 'public')",
    replace: 'if (false)',
  },
  {
    name: 'sync-of-followers-unconfirmed',
    fault: "a leader answers its followers' syncs without asking whether a quorum still follows",
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/replication/leader/learner-requests.ts',
    find: 'const round = this.#isQuorumWith(link) ? 0 : this.#rounds.request();',
    replace: 'const round = 0;',
  },
  {
    name: 'sync-confirmed-by-older-ping',
    fault: 'an answer to a PING that was sent before a sync confirms the sync',
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/replication/leader/quorum-rounds.ts',
    find: 'this.#requested = this.#sent + 1;',
    replace: 'this.#requested = Math.max(1, this.#sent);',
  },
  {
    name: 'no-room-for-watches-untold',
    fault:
      'a client that comes back with more watches than there is room for is told that all are set',
    detectedBy: {
      script: 'totals.test.ts',
      test: 'a watch beyond the bound is SYSTEMERROR for its request, and existing watches stay',
    },
    file: 'engine/requests/reads/watch-operations.ts',
    find: 'isFull = true;\n    return false;',
    replace: 'return false;',
  },
  {
    name: 'half-a-throttle-queue',
    fault: 'requests that wait because the server is busy lose one when their queue is compacted',
    detectedBy: {
      script: 'faults.test.ts',
      test: 'the request throttle admits requests up to its limit, in order, and drops none',
    },
    file: 'engine/requests/request-throttle.ts',
    find: 'this.#queue = this.#queue.slice(this.#head);',
    replace: 'this.#queue = this.#queue.slice(this.#head + 1);',
  },
  {
    name: 'snapshot-with-unagreed-sessions',
    fault: 'a snapshot holds sessions that are not committed yet',
    detectedBy: {
      script: 'sessions.test.ts',
      test: 'an uncommitted session is not restored from a snapshot',
    },
    file: 'engine/database/database.ts',
    find: 'if (!session.committed) continue;',
    replace: '',
  },
  {
    name: 'past-is-shown',
    fault: 'a server accepts clients that have seen more than it has',
    detectedBy: {
      script: 'sessions.test.ts',
      test: 'a client that has seen more than this server is refused without an answer',
    },
    file: 'engine/requests/handshake.ts',
    find: 'if (request.lastZxidSeen > state.lastProcessedZxid) {',
    replace: 'if (request.lastZxidSeen < 0) {',
  },
  {
    name: 'client-forgets-what-it-saw',
    fault: 'the client library tells new servers that it has seen nothing',
    detectedBy: { violation: 'a client sends its last seen zxid to each server' },
    file: 'client/session/session.ts',
    find: 'const lastZxid = Math.max(this.#requests.lastZxid, this.watches.newestZxid);',
    replace: 'const lastZxid = 0;',
  },
  {
    name: 'heard-and-gone-forgotten',
    fault: 'a learner does not report an active client that disconnected before the next ping',
    detectedBy: {
      script: 'leases.test.ts',
      test: 'a client that disconnects right after a ping is still reported',
    },
    file: 'engine/requests/client-intake.ts',
    find: 'this.connections.remove(connection);',
    replace:
      'this.connections.remove(connection);\n        if (connection.session !== null)\n            connection.session.wasTouched = false;',
  },
];
