import type { Mutant } from './mutant.ts';

/** Faults of linearizable reads. */
export const readMutants: readonly Mutant[] = [
  {
    name: 'read-skips-its-round',
    fault: 'a linearizable read is answered without a round',
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/requests/request-dispatcher.ts',
    find: 'return this.isLinearizable(request) && !this.pipeline.isReadOnly;',
    replace: 'return false;',
  },
  {
    name: 'read-joins-round-under-way',
    fault: 'a linearizable read is answered by a round that began before it arrived',
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/requests/read-rounds.ts',
    find: 'return round;',
    replace: 'return this.#isUnderWay && this.#present.push(connection) ? this.#begun : round;',
  },
  {
    name: 'leader-confirms-reads-alone',
    fault: 'a leader that may be deposed answers linearizable reads without asking a quorum',
    detectedBy: { violation: 'a quorum confirms every sync' },
    file: 'engine/requests/writes/write-pipeline.ts',
    find: 'this.#proposals.confirmReads(onConfirmed);',
    replace: 'onConfirmed();',
  },
  {
    name: 'read-round-outlives-its-leader',
    fault: 'the reads of a member wait forever for the round of a lost leader',
    detectedBy: {
      script: 'linearizable-reads.test.ts',
      test: 'a read whose leader is lost is answered under the next one, on its connection',
    },
    file: 'engine/requests/request-dispatcher.ts',
    find: 'this.waiting.rounds.abandon();',
    replace: '',
  },
];
