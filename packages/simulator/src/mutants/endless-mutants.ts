import type { Mutant } from './mutant.ts';

/**
 * Faults after which something goes on for ever that has to end, or ends without a reason:
 * sessions, useless znodes, requests that wait, and the links between members.
 */
export const endlessMutants: readonly Mutant[] = [
  {
    name: 'expiry-without-close',
    fault: 'the leader counts sessions that time out, and does not close them',
    package: 'engine',
    file: 'requests/leader-duties.js',
    find: 'intake.closeSession(session);',
    replace: '',
  },
  {
    name: 'touched-for-longer',
    fault: 'a session that a learner has heard lives for ten times its timeout',
    package: 'engine',
    file: 'replication/leader/learner-requests.js',
    find: 'timeoutMs <= 0)\n            return;\n        state.sessions.expiry.touch(session, clock.monotonicMs(), this.#negotiatedTimeoutMs(timeoutMs));',
    replace:
      'timeoutMs <= 0)\n            return;\n        state.sessions.expiry.touch(session, clock.monotonicMs(), 10 * this.#negotiatedTimeoutMs(timeoutMs));',
  },
  {
    name: 'pause-rounded-up',
    fault: 'a pause of the leader gives every session more time than it took',
    package: 'engine',
    file: 'sessions/running-time.js',
    find: 'this.#pausedMs += pausedMs;',
    replace: 'this.#pausedMs += Math.ceil(pausedMs / 2000) * 2000;',
  },
  {
    name: 'first-useless-stays',
    fault: 'each check leaves out the first useless znode',
    package: 'engine',
    file: 'requests/leader-duties.js',
    find: 'this.#uselessContainers.splice(0, containersPerBeat)',
    replace: 'this.#uselessContainers.splice(0, containersPerBeat).slice(1)',
  },
  {
    name: 'ttl-never-over',
    fault: 'TTL znodes stay whatever their time is',
    package: 'engine',
    file: 'tree/expiring-znodes.js',
    find: 'if (ttlMs !== 0 && nowMs - znodes.mtime(node) > ttlMs)',
    replace: 'if (ttlMs !== 0 && nowMs - znodes.mtime(node) > 1000 * ttlMs)',
  },
  {
    name: 'paused-clients-stay-paused',
    fault: 'a client whose requests had to wait for room is never read from again',
    package: 'engine',
    file: 'connections/backpressure.js',
    find: 'this.#network.setReading(connection.id, true);',
    replace: '',
  },
  {
    name: 'follower-bytes-never-fall',
    fault: 'what a follower has forwarded counts as pending for ever',
    package: 'engine',
    file: 'replication/learner/forwarded-writes.js',
    find: 'this.pendingBytes -= this.#sizes[this.#sizesHead++] ?? 0;',
    replace: 'this.#sizesHead++;',
  },
  {
    name: 'searching-learner-is-late',
    fault: 'a leader drops a learner while it looks for the place of that learner in its logs',
    package: 'engine',
    file: 'replication/learner-master/learner-master.js',
    find: 'learner.isPaused || this.#sync.isSearching(learner)',
    replace: 'learner.isPaused',
  },
  {
    name: 'idle-follower-is-late',
    fault: 'a leader drops a follower that has acknowledged everything, as if it answered nothing',
    package: 'engine',
    file: 'replication/learner-master/learner-deadlines.js',
    find: 'if (link.ackedZxid >= link.paceZxid || link.paceZxid <= link.ackFromZxid) {',
    replace: 'if (link.ackedZxid > link.paceZxid) {',
  },
  {
    name: 'committed-counts-as-outstanding',
    fault: 'a learner counts what is committed as well, and leaves a leader that proposes much',
    package: 'engine',
    file: 'replication/state/recent-transactions.js',
    find: 'return this.#bytes - this.#committedBytes;',
    replace: 'return this.#bytes;',
  },
  {
    name: 'heard-for-ever',
    fault: 'a learner says with every ping that it has heard a client that it heard once',
    package: 'engine',
    file: 'connections/touched-sessions.js',
    find: 'if (!session.wasTouched)\n                continue;\n            session.wasTouched = false;',
    replace: 'this.#own.push(session);',
  },
];
