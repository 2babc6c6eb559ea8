import assert from 'node:assert/strict';
import { cpSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { listRevisions } from './list-revisions.ts';
import { LogIndexer } from './log-indexer.ts';
import { PastFiles } from './past-files.ts';

function copyOfJavaFiles(t: TestContext) {
  const root = temporaryDirectory(t);
  const files = '../../../../engine/src/storage/testdata/java-3.8.0/rolled';
  cpSync(fileURLToPath(new URL(files, import.meta.url)), root, { recursive: true });
  return { dataDir: root, dataLogDir: root, memoryLimitBytes: null };
}

test('a server indexes its closed logs in private files, which go with their logs', async (t) => {
  const settings = copyOfJavaFiles(t);
  const [logs, history] = [join(settings.dataDir, 'version-2'), join(settings.dataDir, 'history')];
  const names = readdirSync(logs);
  const [first = '', damaged = '', ...later] = (await new PastFiles(settings).source.logs()).map(
    ({ name }) => name,
  );
  writeFileSync(join(logs, damaged), 'This is no log of a server.');
  const indexer = new LogIndexer(settings);
  const assertIndexed = async (expected: string[]) => {
    // A round on a slow machine may end after one log.
    for (const _ of names) await indexer.runRound();
    const indexes = expected.map((name) => name.replace('log', 'index'));
    assert.deepEqual(readdirSync(history).sort(), indexes.sort());
  };
  await assertIndexed([first, ...later.slice(0, -1)]);
  assert.deepEqual(readdirSync(logs), names);
  for (const name of ['.', ...readdirSync(history)])
    assert.equal(statSync(join(history, name)).mode & 0o077, 0);
  rmSync(join(logs, first));
  await assertIndexed(later.slice(0, -1));
});

test('a list of the oldest revisions leaves out the later ones', async (t) => {
  const files = new PastFiles(copyOfJavaFiles(t));
  const list = async (more: { oldest?: number }) => {
    const request = { path: '/', recursive: true, fold: false, folds: [], limit: 1000, ...more };
    return (await listRevisions(files, request, { afterZxid: 0, throughZxid: 1000 })).revisions;
  };
  const all = await list({});
  assert.deepEqual(await list({ oldest: 3 }), all.slice(-3));
  assert.deepEqual(await list({ oldest: 1000 }), all);
});
