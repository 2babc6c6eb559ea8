import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readConfigurationFile } from '@meerkat/server';
import { repositoryRoot, temporaryDirectory } from './harness/paths.ts';

/* Checks that the configurations in deploy/ and in the documents are valid. */

test('the StatefulSet has the configuration of three members', () => {
  const manifest = readFileSync(join(repositoryRoot, 'deploy/kubernetes/meerkat.yaml'), 'utf8');
  const block = /^ {2}zoo\.cfg: \|\n((?: {4}.*\n)+)/m.exec(manifest)?.[1] ?? '';
  requireMembers(block.replaceAll(/^ {4}/gm, ''), 3);
  const replicas = /^ {2}replicas: (\d+)$/m.exec(manifest)?.[1];
  assert.equal(replicas, '3');
});

test('the settings in docs/production.md are together the configuration of three members', () => {
  const page = readFileSync(join(repositoryRoot, 'docs/production.md'), 'utf8');
  const blocks = [...page.matchAll(/```properties\n(.*?)```/gs)].map(([, block]) => block);
  requireMembers(blocks.join(''), 3);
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
