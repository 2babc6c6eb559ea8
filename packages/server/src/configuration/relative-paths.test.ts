import assert from 'node:assert/strict';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { readConfigurationFile } from './read-configuration.ts';
import { moveMembersToDynamicFile } from './static-configuration.ts';

function write(t: TestContext, ...lines: string[]): string {
  const directory = join(temporaryDirectory(t), '集群');
  mkdirSync(directory);
  writeFileSync(join(directory, 'zoo.cfg'), ['clientPort=2181', ...lines].join('\n'));
  return directory;
}

const read = (directory: string, defaults = {}) =>
  readConfigurationFile(join(directory, 'zoo.cfg'), {}, defaults).config;

test('relative paths begin at zoo.cfg only if it says so, and never those of options', (t) => {
  const lines = ['dataDir=data', 'dataLogDir=/log', 'ssl.trustStore.location=ca.pem'];
  assert.equal(read(write(t, ...lines)).replica.dataDir, 'data');
  const directory = write(t, ...lines, 'pathsRelativeTo=file');
  const { replica, clientTls, audit } = read(directory, { 'audit.file': 'audit.log' });
  assert.deepEqual(
    [replica.dataDir, replica.dataLogDir, clientTls.trustStore.location, audit.file],
    [join(directory, 'data'), '/log', join(directory, 'ca.pem'), 'audit.log'],
  );
});

test('a reconfigured zoo.cfg finds its members, also after a move of its directory', (t) => {
  for (const base of ['cwd', 'file']) {
    const directory = write(t, 'dataDir=data', `pathsRelativeTo=${base}`);
    const dynamicFile = join(directory, 'zoo.cfg.dynamic.100000000');
    writeFileSync(dynamicFile, 'server.1=a:2888:3888;;2281\n');
    moveMembersToDynamicFile(join(directory, 'zoo.cfg'), dynamicFile, []);
    const moved = base === 'file' ? `${directory}-moved` : directory;
    renameSync(directory, moved);
    assert.equal(read(moved).listener.secure?.port, 2281);
  }
});
