import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { defaultBackupConfig } from '../configuration/settings/backup-config.ts';
import { FirstData, type FirstDataParts } from './first-data.ts';

/** An empty server with a store. */
function emptyServer(ensemble: object | null) {
  const counts = { restarts: 0 };
  const parts = {
    replica: { config: { dataDir: '/no/data', dataLogDir: '/no/data', ensemble } },
    clock: { startTimer: () => 0 },
    restart: () => counts.restarts++,
  } as unknown as FirstDataParts;
  const first = FirstData.of(parts, { ...defaultBackupConfig, store: '/store' }) ?? assert.fail();
  return { first, counts };
}

test('a member has no vote while its store is slow, and restarts after a late answer', async () => {
  const { first, counts } = emptyServer({});
  first.onAnswer('It is slow.');
  const veto = (await first.checked) ?? assert.fail();
  assert.match(veto.reason.message, /cannot tell/);
  first.onAnswer('It is unreadable.');
  assert.match(veto.reason.message, /It is unreadable/);
  first.onAnswer(false);
  assert.equal(counts.restarts, 1);
});

test('a late answer does not restart a member that a leader has synchronised', async () => {
  const { first, counts } = emptyServer({});
  first.onAnswer('It is slow.');
  (await first.checked)?.onEnded();
  first.onAnswer(false);
  assert.equal(counts.restarts, 0);
});

test('a standalone server starts only if its store has no backup', async () => {
  const [refused, accepted] = [emptyServer(null).first, emptyServer(null).first];
  refused.onAnswer(true);
  await assert.rejects(refused.checked, /does not begin a tree/);
  accepted.onAnswer(false);
  assert.equal(await accepted.checked, null);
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
  assert.notEqual(FirstData.of(parts, { ...defaultBackupConfig, store: '/store' }), null);
});
