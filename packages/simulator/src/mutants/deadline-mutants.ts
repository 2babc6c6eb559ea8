import type { Mutant } from './mutant.ts';

/**
 * Deliberate faults by which something never ends, is never answered, or is lost in a healthy
 * ensemble.
 */
export const deadlineMutants: readonly Mutant[] = [
  {
    name: 'sessions-of-learners-stay',
    fault: 'a leader expires only the sessions of its own clients',
    detectedBy: { violation: 'a silent session expires' },
    file: 'engine/sessions/session-expirer.ts',
    find: 'this.#expire(session);',
    replace: 'if (session.owner === null) this.#expire(session);',
  },
  {
    name: 'useless-looked-for-once',
    fault: 'a leader looks for unused containers and TTL znodes only once',
    detectedBy: { violation: 'an unused znode is deleted' },
    file: 'engine/requests/leader-duties.ts',
    find: 'this.#nextContainerCheckMs = nowMs + container.checkIntervalMs;\n      this',
    replace: 'this.#nextContainerCheckMs = Infinity;\n      this',
  },
  {
    name: 'watches-of-the-dead-stay',
    fault: 'the watches of a connection that has ended stay',
    detectedBy: { violation: 'nothing is left of clients that are gone' },
    file: 'engine/connections/connection-table.ts',
    find: 'this.#closedSlots.push(connection.slot);',
    replace: '',
  },
  {
    name: 'read-behind-a-write-forgotten',
    fault: 'a read that waits for a write of its connection is answered only with a later write',
    detectedBy: { violation: 'replies come in the order of the requests' },
    file: 'engine/requests/client-intake.ts',
    find: 'else if (connection.deferredCount > 0) this.#dispatcher.waiting.drain(connection);',
    replace: 'else if (connection.deferredCount > 3) this.#dispatcher.waiting.drain(connection);',
  },
  {
    name: 'learners-let-go',
    fault: 'a leader disconnects learners that responded in time',
    detectedBy: { violation: 'no role or connection is lost without faults' },
    file: 'engine/replication/liveness/learner-contact.ts',
    find: 'onHeard(): void {',
    replace: 'onHeard(): void { return;',
  },
  {
    name: 'moved-client-costs-the-link',
    fault: 'a leader disconnects a learner that revalidates a session',
    detectedBy: { violation: 'members accept the packets of other members' },
    file: 'engine/replication/wire/session-packets.ts',
    find: 'data.remaining < sessionReportBytes',
    replace: 'data.remaining <= sessionReportBytes',
  },
];
