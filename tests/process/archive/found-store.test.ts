import assert from 'node:assert/strict';
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { machineWith } from '../../support/admin/service-machine.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';

const posix = { skip: process.platform === 'win32' };

test('the verbs of backup find the store of a member or a folder', posix, async (t) => {
  const { server } = await startAdminServer(superuserKey);
  t.after(() => server.stop());
  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  const [home, store] = [temporaryDirectory('home'), temporaryDirectory('store')];
  const [member, operator] = [machineWith(server.configPath), machineWith(join(home, 'none'))];
  const run = async (env: Record<string, string>, line: string, expected = 0): Promise<string> => {
    const { code, stdout, stderr } = await runMeerkat(line.split(' '), { cwd: home, env });
    assert.equal(code, expected, `${line}\n${stderr}`);
    return stderr + stdout;
  };
  const key = join(home, 'backup.key');
  writeFileSync(key, 'ab'.repeat(32), { mode: 0o600 });
  for (const path of ['/a', '/b', '/c']) {
    await zk.create(path);
    await run(member, `backup now --store ${store} --key-file ${key}`);
    await run(member, 'backup drill');
  }

  await t.test('a member names its store, and gets a data directory from it', async () => {
    const output = await run(member, 'backup get copy');
    assert.ok(output.startsWith(`Using the store of ${server.configPath}: ${store}\n`), output);
    assert.ok(existsSync(join(home, 'copy/version-2')));
  });

  await t.test('a prune removes nothing from a store that is not named', async () => {
    const before = await run(member, 'backup list');
    const plan = await run(member, 'backup prune --keep 0s');
    assert.ok(plan.includes(`with --store ${store} --key-file ${key} --apply\n`), plan);
    assert.match(await run(member, 'backup prune --keep 0s --apply', 1), /needs --store/);
    assert.equal(await run(member, 'backup list'), before);
  });

  await t.test('an empty store is an error, and not that of the member', async () => {
    for (const line of ['backup prune --keep 0s --apply', 'backup list'])
      assert.match(await run({ ...member, MEERKAT_STORE: '' }, line, 1), /is empty/);
    assert.match(await run({ ...member, MEERKAT_STORE: '' }, 'backup drill', 2), /is empty/);
    assert.match(await run(member, 'backup drill --store=', 2), /is empty/);
  });

  await t.test('the store of a member serves only for the ensemble of that member', async () => {
    await run(operator, 'init plain');
    const file = 'plain/clients/admin/client.properties';
    const ofFolder = await run({ ...member, MEERKAT_CLIENT_CONFIGURATION: file }, 'backup list', 1);
    assert.match(ofFolder, /no zoo.cfg in .*plain has one/);
    const other = await run({ ...member, MEERKAT_SERVER: '127.0.0.1:1' }, 'backup drill', 1);
    assert.match(other, /no member of the ensemble of MEERKAT_SERVER/);
    const own = await run({ ...member, MEERKAT_SERVER: server.connectString }, 'backup list');
    assert.match(own, /^Using the store of .*zoo.cfg/);
    assert.match(await run(member, 'backup list --folder plain', 1), /no zoo.cfg in plain has one/);
  });

  await t.test('--folder prevails over MEERKAT_STORE, but not over --store', async () => {
    const exported = { ...operator, MEERKAT_STORE: store };
    assert.match(await run(exported, 'backup list --folder plain', 1), /no zoo.cfg in plain/);
    for (const words of ['list --store', 'drill --store']) {
      const both = `backup ${words} ${store} --folder plain`;
      assert.match(
        await run(operator, both, words.startsWith('list') ? 1 : 2),
        /cannot be used with/,
      );
    }
  });

  await t.test('the machine of the operator has the store and the key of its folder', async () => {
    await run(operator, `init --backup ${store}`);
    assert.match(await run(operator, 'backup list', 1), /no member on this machine/);
    writeFileSync(join(home, 'cluster/zk1/backup.key'), 'ab'.repeat(32), { mode: 0o600 });
    appendFileSync(join(home, 'cluster/zk1/zoo.cfg'), 'backup.keyFile=backup.key\n');
    for (const verb of ['list', 'drill --dry-run', 'get other', 'prune --keep 0s']) {
      const output = await run(operator, `backup ${verb} --folder cluster`);
      assert.ok(output.startsWith(`Using the store of cluster: ${store}\n`), output);
    }
    const line = 'backup prune --keep 0s --apply';
    assert.match(await run(operator, line, 1), /needs --store/);
    assert.match(await run(operator, `${line} --folder cluster`), /^removed [1-9]/m);
  });

  await t.test('a member takes the store of the folder whose file is in use', async () => {
    assert.match(await run(member, 'backup list'), /^Using the store of .*zoo.cfg/);
    const env = {
      ...member,
      MEERKAT_CLIENT_CONFIGURATION: 'cluster/clients/admin/client.properties',
    };
    assert.match(await run(env, 'backup list'), /^Using the store of .*cluster/);
  });

  await t.test('a folder with two stores is refused', async () => {
    appendFileSync(join(home, 'cluster/zk2/zoo.cfg'), `backup.store=${join(home, 'second')}\n`);
    assert.match(
      await run(operator, 'backup list -f cluster', 1),
      /Cannot tell which store is meant/,
    );
  });
});
