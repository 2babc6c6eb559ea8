import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultBackupConfig } from '../configuration/settings/backup-config.ts';
import { FirstData, type FirstDataParts } from './first-data.ts';

test('a member has no vote while its store is slow, and restarts after a late answer', async () => {
  const storage = { veto: null };
  let restartCount = 0;
  const parts = {
    replica: {
      config: { dataDir: '/no/data', dataLogDir: '/no/data', ensemble: {} },
      member: { context: { storage } },
    },
    clock: { startTimer: () => 0 },
    restart: () => restartCount++,
  } as unknown as FirstDataParts;
  const config = { ...defaultBackupConfig, store: '/store' };
  const first = FirstData.of(parts, config);
  first?.onAnswer('It is slow.');
  await first?.checked;
  assert.notEqual(storage.veto, null);
  first?.onAnswer(false);
  assert.equal(restartCount, 1);
});
