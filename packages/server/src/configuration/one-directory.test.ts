import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { type TestContext, test } from 'node:test';
import { lockDataDirectories } from '../directory-lock/lock-directories.ts';
import { readZooCfg } from '../testing/configuration-files.ts';

function setUp(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'meerkat-directories-'));
  t.after(() => rmSync(root, { recursive: true }));
  const dataDir = `${root}/data`;
  const read = (dataLogDir: string) =>
    readZooCfg(t, `clientPort=2181\ndataDir=${dataDir}\ndataLogDir=${dataLogDir}\n`).config.replica;
  return { root, dataDir, read };
}

test('a dataLogDir that is dataDir in another spelling is dataDir, also before it exists', async (t) => {
  const { root, dataDir, read } = setUp(t);
  symlinkSync('data', `${root}/link`);
  symlinkSync(root, `${root}/parent`);
  const spellings = [
    `${dataDir}/`,
    `${root}//data`,
    `${root}/./data/.`,
    `${dataDir}/../data`,
    relative('.', dataDir),
    `${root}/link`,
    `${root}/parent/link/`,
  ];
  for (const spelling of spellings) assert.equal(read(spelling).dataLogDir, dataDir, spelling);
  for (const spelling of spellings) {
    const locks = await lockDataDirectories(read(spelling), {});
    for (const lock of locks) lock.release();
    assert.equal(locks.length, 1, spelling);
  }
});

test('another directory stays the dataLogDir, however similar its path is', (t) => {
  const { root, dataDir, read } = setUp(t);
  mkdirSync(`${root}/disk/below`, { recursive: true });
  symlinkSync('disk/below', `${root}/link`);
  symlinkSync('loop', `${root}/loop`);
  writeFileSync(`${root}/file`, '');
  const others = [
    `${dataDir}2`,
    `${dataDir}/logs`,
    `${root}/disk/data`,
    `${root}/link/../data`,
    `${root}/loop`,
    `${root}/file/data`,
    root,
  ];
  for (const other of others) assert.equal(read(other).dataLogDir, other);
  for (const path of [dataDir, `${root}/disk/data`]) mkdirSync(path);
  for (const other of others) assert.equal(read(other).dataLogDir, other);
});
