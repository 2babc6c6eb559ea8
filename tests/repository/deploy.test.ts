import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readConfigurationFile } from '@meerkat/server';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';

/* Checks that the configurations in deploy/ and in the documents are valid. */

test('the StatefulSet has the configuration of three members', () => {
  const manifest = readFileSync(join(repositoryRoot, 'deploy/kubernetes/meerkat.yaml'), 'utf8');
  const block = /^ {2}zoo\.cfg: \|\n((?: {4}.*\n)+)/m.exec(manifest)?.[1] ?? '';
  requireMembers(block.replaceAll(/^ {4}/gm, ''), 3);
  const replicas = /^ {2}replicas: (\d+)$/m.exec(manifest)?.[1];
  assert.equal(replicas, '3');
});

test('the settings in docs/guides/production.md are the configuration of three members', () => {
  const page = readFileSync(join(repositoryRoot, 'docs/guides/production.md'), 'utf8');
  const blocks = [...page.matchAll(/```properties\n(.*?)```/gs)].map(([, block]) => block);
  requireMembers(blocks[0] ?? '', 3);
});

test('systemd restarts the long-running units after every exit, without a limit', () => {
  const folder = join(repositoryRoot, 'deploy/systemd');
  const units = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .filter((unit) => unit.includes('[Service]') && !unit.includes('Type=oneshot'));
  assert.equal(units.length, 2);
  for (const unit of units) {
    const [general = '', service = ''] = unit.split('[Service]');
    assert.match(general, /^StartLimitIntervalSec=0$/m);
    assert.match(service, /^Restart=always$/m);
    assert.doesNotMatch(service, /^RestartPreventExitStatus/m);
  }
});

function requireMembers(text: string, count: number): void {
  const directory = temporaryDirectory('deploy');
  const dataDir = join(directory, 'data');
  mkdirSync(dataDir);
  writeFileSync(join(dataDir, 'myid'), '2\n');
  const path = join(directory, 'zoo.cfg');
  writeFileSync(path, text.replace(/^dataDir=.*$/m, `dataDir=${dataDir}`));
  const { config, notices } = readConfigurationFile(path);
  assert.deepEqual(notices, []);
  assert.equal(config.replica.ensemble?.myId, 2);
  assert.equal(config.replica.ensemble.members.members.size, count);
}
