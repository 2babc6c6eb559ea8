import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { startAdminServer } from '../support/admin/admin-servers.ts';
import { machineWith } from '../support/admin/service-machine.ts';
import { asSuperuser, superuserKey } from '../support/admin/superuser.ts';
import { runMeerkat, runMeerkatOk } from '../support/meerkat.ts';
import { temporaryDirectory } from '../support/paths.ts';

const posix = { skip: process.platform === 'win32' };

function filesIn(...folders: string[]): Map<string, Buffer> {
  const paths = folders
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .flatMap((entry) => (entry.isFile() ? join(entry.parentPath, entry.name) : []));
  return new Map(paths.map((path) => [path, readFileSync(path)]));
}

test('a command refuses the work of another one, and changes nothing', posix, async (t) => {
  const { server, url } = await startAdminServer({ ...superuserKey, preAllocSize: 64 });
  t.after(() => server.kill());
  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  await zk.create('/app', '', { mode: 'ephemeral' });
  const cwd = temporaryDirectory('wrong-options');
  const env = { ...machineWith(server.configPath), MEERKAT_AUTH: asSuperuser.authorization };
  await runMeerkatOk(['init', '--members', 'a,b,c', '--folder', 'cluster'], { cwd });
  await runMeerkatOk(['backup', 'now', server.configPath, '--store', 'store'], { cwd });
  const assertRefused = async (line: string, expected: number, reason = /unknown option/) => {
    const { code, stdout, stderr } = await runMeerkat(line.split(' '), { cwd, env });
    assert.match(stderr, reason, line);
    assert.deepEqual([code, stdout], [expected, ''], line);
  };

  await t.test('on a running server', async () => {
    const before = await zk.exists('/app');
    // For `status`, 0 would be taken for a permit.
    await assertRefused(`status --can-stop --url ${url}`, 3);
    await assertRefused(`sessions ${BigInt.asUintN(64, zk.sessionId)} --close --url ${url}`, 3);
    assert.deepEqual(await zk.exists('/app'), before);
  });

  await zk.close();
  await server.stop();

  await t.test('on a stopped server, a store and a folder', async () => {
    const before = filesIn(cwd, server.directory);
    const subtree = 'restore --path /app --at latest --source store --apply';
    await assertRefused(subtree, 1, /all other znodes would be lost. Use meerkat undo subtree/);
    await assertRefused(`${subtree} --server ${server.connectString}`, 1);
    await assertRefused('restore --at latest --source store --delete-extra --apply', 1);
    await assertRefused('restore --at latest --store store --apply', 1);
    await assertRefused('accept-loss --discard', 1);
    await assertRefused('backup drill --store store --no-save', 2);
    await assertRefused('drill --store store', 1, /unknown command/);
    await assertRefused('init --backup /mnt/zk', 1, /it exists, and is never overwritten/);
    await assertRefused('init --update', 1);
    await assertRefused('init --add-user billing other', 1);
    assert.deepEqual(filesIn(cwd, server.directory), before);
  });
});
