import type { Mutant } from './mutant.ts';

/** Faults of members that hold their connections through an election. */
export const holdMutants: readonly Mutant[] = [
  {
    name: 'held-write-applied-twice',
    fault: 'a pending write is submitted again although it is in the history',
    detectedBy: { violation: "a session's writes happen once, in its order" },
    file: 'engine/replication/state/member-context.ts',
    find: 'if (clients.heldRoute === null)',
    replace: 'if (true)',
  },
  {
    name: 'held-write-dropped',
    fault: 'a pending write that is not in the history is forgotten',
    detectedBy: { violation: 'replies come in the order of the requests' },
    file: 'engine/requests/write-dispatcher.ts',
    find: 'if (connection.phase === ConnectionPhase.closed)',
    replace: 'if (connection.phase === ConnectionPhase.closed || write.type === OpCode.setData)',
  },
  {
    name: 'held-event-missed',
    fault: 'the transactions of a synchronisation cause no events for held connections',
    detectedBy: { violation: 'each watch fires once, in order' },
    file: 'engine/requests/event-delivery.ts',
    find: 'if (connection === null || connection.phase !== ConnectionPhase.open)',
    replace: 'if (connection?.phase !== ConnectionPhase.open || this.#host.isHolding)',
  },
  {
    name: 'held-replies-sent-at-once',
    fault: 'a held connection gets the replies to proposals that are not committed',
    detectedBy: {
      script: 'election-hold.test.ts',
      test: 'a write in the history is answered from it, and a lost one is submitted again',
    },
    file: 'engine/requests/client-intake.ts',
    find: 'this.isHolding = true;',
    replace: '',
  },
  {
    name: 'move-not-logged',
    fault: 'a write is submitted again after its client has moved to another member',
    detectedBy: {
      script: 'election-hold.test.ts',
      test: 'the write of a connection is dropped after a move that only the old leader has seen',
    },
    file: 'engine/replication/leader/leader-broadcast.ts',
    find: 'if (!clients.areMovesLogged || !mayLive)',
    replace: 'if (true)',
  },
  {
    name: 'handshake-waits-for-the-move',
    fault: 'a client that reconnects gets no answer until slow disks have logged its move',
    detectedBy: { violation: 'no session is lost needlessly' },
    isOfHarm: true,
    file: 'engine/requests/client-intake.ts',
    find: 'this.opening.onMoveConfirmed(connection, session);',
    replace: '',
  },
  {
    name: 'requests-overtake-the-move',
    fault: 'a new connection is served before the writes of the old one are applied',
    detectedBy: {
      script: 'resumed-sessions.test.ts',
      test: 'only requests wait for the disks when a session resumes at another follower',
    },
    file: 'engine/requests/client-intake.ts',
    find: 'this.opening.onMoveConfirmed(connection, session);',
    replace: 'if (session !== undefined) this.opening.revalidated(connection, session);',
  },
  {
    name: 'hold-counted-from-its-start',
    fault: 'a member that was cut off holds its connections while their sessions expire',
    detectedBy: {
      script: 'held-sessions.test.ts',
      test: 'a hold ends with the lease, although voters that were looking seem to be a quorum',
    },
    file: 'engine/replication/clients/election-hold.ts',
    find: 'lease.serveUntilMs(connection)',
    replace: 'this.#sinceMs + connection.sessionTimeoutMs / 3',
  },
];
