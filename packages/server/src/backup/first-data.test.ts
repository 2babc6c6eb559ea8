import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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

test('the first data of init is still recognised after a start has recorded its log', (t) => {
  const dataDir = mkdtempSync(join(tmpdir(), 'meerkat-first-data-'));
  t.after(() => rmSync(dataDir, { recursive: true }));
  mkdirSync(join(dataDir, 'version-2'));
  for (const name of ['snapshot.0', 'log.1', 'chain'])
    writeFileSync(join(dataDir, 'version-2', name), '');
  const parts = {
    replica: { config: { dataDir, dataLogDir: dataDir, ensemble: {} } },
    clock: { startTimer: () => 0 },
  } as unknown as FirstDataParts;
  assert.equal(FirstData.of(parts, { ...defaultBackupConfig, store: '/store' })?.isFromInit, true);
});
