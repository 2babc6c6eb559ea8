import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { NoAuthError } from '@meerkat/client';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';

/* Copies of the folder of `meerkat init`, and the record in their ensemble. */

const ensemble = new InitEnsemble();
const cwd = dirname(ensemble.folder);

before(() => ensemble.start());
after(() => ensemble.close());

async function meerkat(line: string, folder: string): Promise<string> {
  return (await runMeerkatOk([...line.split(' '), '--folder', folder], { cwd })).stdout;
}

function copy(name: string): string {
  cpSync(ensemble.folder, join(cwd, name), { recursive: true });
  return name;
}

function usersOf(folder: string): string[] {
  const text = readFileSync(join(cwd, folder, 'ensemble.json'), 'utf8');
  return (JSON.parse(text) as { users: string[] }).users;
}

test('a folder from before the record does not bring a removed member back', async () => {
  const stale = copy('stale');
  const path = join(cwd, stale, 'ensemble.json');
  const manifest = JSON.parse(readFileSync(path, 'utf8')) as { members: object[] };
  manifest.members.push({ ...manifest.members[0], id: 4, host: 'zk4.example' });
  writeFileSync(path, JSON.stringify(manifest));
  assert.match(await meerkat('folder update', stale), /^Updated stale. Members: [\d., ]+ Users/);
  await meerkat('folder update', 'cluster');
  for (const folder of [stale, 'cluster'])
    assert.doesNotMatch(readFileSync(join(cwd, folder, 'zk1/zoo.cfg'), 'utf8'), /zk4/);
});

test('an older copy neither loses a new user nor renews a removed one', async () => {
  const older = copy('older');
  await meerkat('user add billing=/billing', 'cluster');
  await meerkat('user remove orders', 'cluster');
  const key = join(cwd, older, 'clients/orders/client.pem');
  const removed = readFileSync(key);
  assert.match(await meerkat('certificates renew', older), /^Updated older\..* Users: billing\./m);
  assert.deepEqual(readFileSync(key), removed);
  assert.match(
    readFileSync(join(cwd, older, 'clients/billing/connect.txt'), 'utf8'),
    /only \/billing/,
  );
  await meerkat('user add stock', older);
  await meerkat('folder update', 'cluster');
  assert.deepEqual(usersOf('cluster'), ['billing', 'stock']);
});

test('an edited setting stays if another operator has replaced the same value', async () => {
  const own = copy('edited');
  const path = join(cwd, own, 'zk1/zoo.cfg');
  const setSyncLimit = (value: number): void =>
    writeFileSync(path, readFileSync(path, 'utf8').replace(/^syncLimit=.*/m, `syncLimit=${value}`));
  const { values } = JSON.parse(readFileSync(`${path}.revision`, 'utf8')) as { values: object };
  const replaced = [
    [2, 'syncLimit', '5'],
    [3, 'syncLimit', '6'],
    [3, 'initLimit', '10'],
  ];
  const later = { ...values, syncLimit: '7', initLimit: '20' };
  const admin = await ensemble.connect('admin', 1);
  const record = JSON.stringify({ format: 1, revision: 3, values: later, replaced });
  await admin.create('/zookeeper/ensemble/server.1', record);
  setSyncLimit(6);
  for (let run = 0; run < 2; run++) {
    assert.match(
      await meerkat('folder update', own),
      /^Conflict: syncLimit .* stays "6".* got "7"/m,
    );
    assert.match(readFileSync(path, 'utf8'), /^initLimit=20\nsyncLimit=6$/m);
  }
  setSyncLimit(7);
  assert.doesNotMatch(await meerkat('folder update', own), /Conflict/);
  assert.match(readFileSync(`${path}.revision`, 'utf8'), /"revision":3/);
  await admin.delete('/zookeeper/ensemble/server.1');
});

test('users can read the record but not change it, and it has no key', async () => {
  await meerkat('user add reader', 'cluster');
  const [reader, admin] = [await ensemble.connect('reader', 1), await ensemble.connect('admin', 1)];
  await admin.sync('/');
  await assert.rejects(reader.setData('/zookeeper/ensemble', ''), NoAuthError);
  const text = Buffer.from((await reader.getData('/zookeeper/ensemble')).data ?? []).toString();
  assert.match(text, /"reader"/);
  assert.doesNotMatch(text, /PRIVATE KEY/);
});

test('a lost folder is rebuilt on a member, and an existing one is never overwritten', async () => {
  await meerkat('folder update', 'cluster');
  const adopt = ['adopt', join(ensemble.machine(2), 'zoo.cfg'), '--folder', 'rebuilt'];
  assert.match((await runMeerkatOk(adopt, { cwd })).stdout, /no keys of members/);
  assert.match((await runMeerkat(adopt, { cwd })).stderr, /has one already/);
  assert.deepEqual(usersOf('rebuilt'), usersOf('cluster'));
  for (const name of ['zk1/zoo.cfg', 'zk3/client.properties']) {
    const [one, other] = ['cluster', 'rebuilt'].map((folder) =>
      readFileSync(join(cwd, folder, name), 'utf8')
        .split('\n')
        .sort(),
    );
    assert.deepEqual(other, one);
  }
  assert.equal(existsSync(join(cwd, 'rebuilt/zk1/member.pem')), false);
});

test('a copy from before a new authority is refused', async () => {
  const older = copy('before-rotation');
  rmSync(join(cwd, copy('rotating'), 'authority'), { recursive: true });
  const rotate = ['certificates', 'replace-authorities', '--wait', '0', '--folder', 'rotating'];
  const step = await runMeerkat(rotate, { cwd });
  assert.match(step.stderr, /has not loaded/);
  const { stderr } = await runMeerkat(['certificates', 'renew', '--folder', older], { cwd });
  assert.match(stderr, /another copy of it has replaced the authorities/);
});
