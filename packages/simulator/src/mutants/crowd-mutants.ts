import type { Mutant } from './mutant.ts';

const isOfCrowd = true;

/** Faults that show only in a member with more input than it can handle, or with late timers. */
export const crowdMutants: readonly Mutant[] = [
  {
    name: 'lease-ends-by-timer',
    fault: 'a member answers until the timer of its lease has run',
    detectedBy: { violation: 'no answer comes after the end of a lease' },
    file: 'engine/replication/clients/session-lease.ts',
    find: 'return this.#closeIfOverdue(connection, this.#context.clock.monotonicMs()) > 0;',
    replace: 'return true;',
    isOfCrowd,
  },
  {
    name: 'turn-without-budget',
    fault: 'a turn runs all requests that it reads, so a crowd deposes a working leader',
    detectedBy: { violation: 'a working leader stays (busy leader)' },
    file: 'engine/connections/turn-budget.ts',
    find: 'this.isSpent = nowMs >= this.#endMs || this.#units >= turnUnits;',
    replace: '',
    isOfCrowd,
  },
  {
    name: 'handshake-behind-crowd',
    fault: 'a handshake waits behind the requests of other clients',
    detectedBy: { violation: 'no session is lost needlessly (stopped follower' },
    file: 'engine/requests/turn-order.ts',
    find: 'phase === ConnectionPhase.handshake',
    replace: 'false',
    isOfCrowd,
  },
  {
    name: 'one-accept-per-turn',
    fault: 'a turn does not poll again after it has accepted a connection',
    detectedBy: { violation: 'no session is lost needlessly (stopped follower' },
    file: 'world/ports/loop-clock.ts',
    find: '++acceptingPolls <= acceptingPollsMax',
    replace: 'false',
    isOfCrowd,
  },
  {
    name: 'no-grace-for-crowds',
    fault: 'a leader expires the sessions whose clients wait for their handshakes',
    detectedBy: { violation: 'a client that waits for its handshake keeps its session' },
    file: 'engine/sessions/session-expirer.ts',
    find: 'this.#graceEndMs(session) - nowMs',
    replace: '0',
    isOfHandshakes: true,
  },
];
