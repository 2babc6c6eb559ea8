import type { Mutant } from './mutant.ts';

/**
 * Faults that make sessions, unused znodes, waiting requests or links between members last forever,
 * or end without a reason.
 */
export const endlessMutants: readonly Mutant[] = [
  {
    name: 'expiry-without-close',
    fault: 'the leader counts sessions that time out, and does not close them',
    detectedBy: { violation: 'a silent session expires' },
    file: 'engine/requests/leader-duties.ts',
    find: 'intake.closeSession(session);',
    replace: '',
  },
  {
    name: 'touched-for-longer',
    fault: 'a session that a learner has touched lives for ten times its timeout',
    detectedBy: { violation: 'a silent session expires' },
    file: 'engine/replication/leader/learner-requests.ts',
    find: 'session.heardMs, session.connectionTimeoutMs)',
    replace: 'session.heardMs, 10 * session.connectionTimeoutMs)',
  },
  {
    name: 'pause-rounded-up',
    fault: 'a pause of the leader gives every session more time than it took',
    detectedBy: { violation: 'a silent session expires' },
    file: 'engine/sessions/running-time.ts',
    find: 'this.#pausedMs += passedMs - runMs;',
    replace: 'this.#pausedMs += Math.ceil(Math.round(passedMs - runMs) / 2000) * 2000;',
  },
  {
    name: 'first-useless-stays',
    fault: 'each check skips the first unused znode',
    detectedBy: { violation: 'a recovered server cleans up' },
    file: 'engine/requests/leader-duties.ts',
    find: 'this.#uselessContainers.splice(0, limits.containersDeletedPerBeat)',
    replace: 'this.#uselessContainers.splice(0, limits.containersDeletedPerBeat).slice(1)',
  },
  {
    name: 'ttl-never-over',
    fault: 'TTL znodes outlive their TTL',
    detectedBy: { violation: 'an unused znode is deleted' },
    file: 'engine/tree/expiring-znodes.ts',
    find: 'if (ttlMs !== 0 && nowMs - znodes.mtime(node) > ttlMs)',
    replace: 'if (ttlMs !== 0 && nowMs - znodes.mtime(node) > 1000 * ttlMs)',
  },
  {
    name: 'paused-clients-stay-paused',
    fault: 'the server never resumes reading from a throttled client',
    detectedBy: { violation: 'a connected majority serves' },
    file: 'engine/connections/backpressure.ts',
    find: 'this.#network.setReading(connection.id, true);',
    replace: '',
  },
  {
    name: 'follower-bytes-never-fall',
    fault: 'requests that a follower has forwarded count as pending forever',
    detectedBy: { violation: 'nothing is left of clients that are gone' },
    file: 'engine/replication/learner/forwarded-writes.ts',
    find: 'this.pendingBytes -= this.#sizes[this.#sizesHead++] as number;\n    assert(sizeCount > 1 || this.pendingBytes === 0,',
    replace: 'this.#sizesHead++;\n    assert(true,',
  },
  {
    name: 'searching-learner-is-late',
    fault: 'a leader drops a learner while it searches its logs for that learner',
    detectedBy: {
      script: 'synchronisation.test.ts',
      test: 'a learner that has waited for the quorum stays connected while the logs are searched for it',
    },
    file: 'engine/replication/learner-master/learner-master.ts',
    find: 'this.sync.isSearching(learner) || this.#waiting.has(learner)',
    replace: 'this.#waiting.has(learner)',
  },
  {
    name: 'idle-follower-is-late',
    fault: 'a leader drops a follower that has acknowledged everything, as if it answered nothing',
    detectedBy: { violation: 'no role or connection is lost without faults' },
    file: 'engine/replication/liveness/learner-contact.ts',
    find: 'Math.max(this.progressMs, this.unackedMs)',
    replace: 'this.progressMs',
  },
  {
    name: 'committed-counts-as-outstanding',
    fault: 'a learner counts committed bytes as pending, and leaves a busy leader',
    detectedBy: { violation: 'nothing is left of clients that are gone' },
    file: 'engine/replication/state/recent-transactions.ts',
    find: 'return this.#bytes - this.#committedBytes;',
    replace: 'return this.#bytes;',
  },
  {
    name: 'heard-for-ever',
    fault: 'a learner reports a session as active in every ping after one packet',
    detectedBy: { violation: 'votes and packets are whole' },
    file: 'engine/connections/touched-sessions.ts',
    find: 'if (!session.wasTouched) continue;\n      session.wasTouched = false;',
    replace: 'this.#own.push(session);',
  },
];
