import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readConfigurationFile } from '@meerkat/server';
import { renewCertificates } from '../../../folder/change-ensemble.ts';
import { InitFolder } from '../../../folder/init-folder.ts';
import { parseMembers } from '../../../folder/manifest.ts';
import { createEnsemble } from '../../init/create-ensemble.ts';
import { checkSetUp } from './set-up.ts';

test('the doctor names what an earlier init has not written, and a renewal adds', async (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'meerkat-set-up-'));
  t.after(() => rmSync(parent, { recursive: true }));
  const folder = new InitFolder(join(parent, 'cluster'));
  const manifest = { members: parseMembers('zk1.example'), users: [], rotation: null };
  await createEnsemble(folder, manifest, 30);
  const file = folder.member(1, 'zoo.cfg');
  const lacks = () => checkSetUp(readConfigurationFile(file).config).map((one) => one.measured);
  assert.deepEqual(lacks(), []);

  const text = readFileSync(file, 'utf8').replace('reconfigEnabled=true', 'reconfigEnabled=false');
  writeFileSync(file, text.replace(/^autopurge.*|,cons,hash/gm, ''));
  rmSync(folder.member(1, 'client.properties'));
  const inFile = [
    'the zoo.cfg lacks autopurge.purgeInterval',
    'the tools cannot use the four-letter words cons, hash',
  ];
  assert.deepEqual(lacks(), [...inFile, 'the tools have no identity beside the zoo.cfg']);
  await renewCertificates(folder, manifest, 30);
  assert.deepEqual(lacks(), inFile);
});
