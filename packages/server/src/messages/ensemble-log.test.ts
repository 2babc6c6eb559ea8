import assert from 'node:assert/strict';
import test from 'node:test';
import { serverLimits } from '../base/limits.ts';
import { createLog } from '../logging/create-log.ts';
import { logEnsemble } from './ensemble-log.ts';

test('a peer that tries many ids causes a limited number of log lines', () => {
  let lines = 0;
  const log = createLog({
    format: 'json',
    level: 'warn',
    write: () => lines++,
    monotonicMs: () => 0,
  });
  const events = logEnsemble(log, 1, { onRole() {}, onEnsembleFailed() {}, onMembersChanged() {} });
  for (let id = 0; id < 1000; id++) events.onEnsembleNotice('learner lost', id, 'refused');
  assert.equal(lines, serverLimits.warnedPeersMax + 1);
});
