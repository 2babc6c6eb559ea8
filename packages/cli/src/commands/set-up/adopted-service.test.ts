import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { valuesOf } from '../../folder/settings-file.ts';
import { adopt, adoptedFolder, memberFile, serviceWith } from '../../testing/adopted-folder.ts';
import { addMembers } from '../../testing/folder-members.ts';
import { Installation } from './installation.ts';
import { readMemberDirectory } from './member-directory.ts';
import type { Consent } from './settings-change.ts';

const limit = 'MEERKAT_OPTS=-Djute.maxbuffer=4194304';

function adoptWith(t: TestContext, environment: string, dropIn = '') {
  const file = memberFile(t, 'snapCount=500');
  return adopt(file, serviceWith(file, environment, dropIn));
}

/** Makes the checks of the first set-up of member 1. */
function installationOf(
  { folder, file }: Awaited<ReturnType<typeof adopt>>,
  environment = '',
  consent: Consent = {},
): Installation {
  const directory = readMemberDirectory(folder.member(1));
  const installation = new Installation(
    join(dirname(file), 'home'),
    directory,
    serviceWith(file, environment),
  );
  installation.compare(null, consent);
  return installation;
}

function edit(path: string, before: RegExp, after: string): void {
  writeFileSync(path, readFileSync(path, 'utf8').replace(before, after));
}

test('a new member gets the user and the options that were in force at the adoption', async (t) => {
  const environment = `${limit} -Dzookeeper.snapCount=9 -Dzookeeper.forceSync=no -Djaas.password=x`;
  const { folder, notes } = await adoptWith(t, environment, 'User=kafka\nGroup=');
  assert.match(notes.join(), /have .*: jute.maxbuffer, forceSync\..*lacks .*: jaas.password\./);
  await addMembers(folder, 'zk4', 1);
  const { settings, account } = readMemberDirectory(folder.member(4));
  const values = ['jute.maxbuffer', 'snapCount', 'forceSync'].map((key) =>
    valuesOf(settings).get(key),
  );
  assert.deepEqual([values, account], [['4194304', '500', 'no'], { user: 'kafka', group: '' }]);
  writeFileSync(folder.member(4, 'service.json'), '{"user":"kafka\\nExecStart=x"}');
  assert.throws(() => readMemberDirectory(folder.member(4)), /it has no valid names/);
});

test('the options of one member do not replace those of another', async (t) => {
  const adopted = await adoptWith(t, limit);
  assert.ok(!installationOf(adopted, limit).changedKeys.includes('jute.maxbuffer'));
  assert.throws(() => installationOf(adopted, `${limit}0`), /values of its own for jute.maxbuffer/);
  assert.throws(() => installationOf(adopted), /it has jute.maxbuffer from the member/);
  assert.deepEqual(installationOf(adopted, `${limit} -DforceSync=no`).keysOnlyInOptions, [
    'forceSync',
  ]);
});

test('a key is not removed while an option would keep it in force', async (t) => {
  const adopted = await adoptWith(t, limit);
  const consent = { remove: ['jute.maxbuffer'] };
  edit(adopted.folder.member(1, 'zoo.cfg'), /jute.*/, '');
  assert.throws(() => installationOf(adopted, limit, consent), /would still get as an option/);
  installationOf(adopted, '', consent);
});

test('a relative path starts in the working directory of the service', async (t) => {
  const file = memberFile(t);
  edit(file, /dataDir=.*/, 'dataDir=data');
  const { folder } = await adopt(file, {
    ...serviceWith(file, ''),
    workingDirectory: dirname(file),
  });
  const { settings } = readMemberDirectory(folder.member(1));
  assert.equal(valuesOf(settings).get('dataDir'), join(dirname(file), 'data'));
});

test('a member with 0.0.0.0 gets its host, and keeps listening on all addresses', async (t) => {
  const adopted = await adoptedFolder(t);
  edit(adopted.file, /zk1/, '0.0.0.0');
  assert.throws(() => installationOf(adopted), /0\.0\.0\.0.*add quorumListenOnAllIPs=true/);
  appendFileSync(adopted.folder.member(1, 'zoo.cfg'), 'quorumListenOnAllIPs=true\n');
  assert.match(
    installationOf(adopted).changeLines.join(),
    /server.1: "0.0.0.0:2888:3888" -> "zk1:2888:3888/,
  );
});

test('an adoption names a 0.0.0.0 whose host no member knows, and the remedy', async (t) => {
  const file = memberFile(t, 'standaloneEnabled=false');
  edit(file, /(server.*\n)+/, 'server.1=0.0.0.0:2888:3888\n');
  await assert.rejects(adopt(file), /server.1 has the address 0\.0\.0\.0.*quorumListenOnAllIPs/);
});
