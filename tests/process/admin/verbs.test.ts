import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { Mutex } from '@meerkat/client/recipes';
import { formatZxid } from '@meerkat/protocol';
import { startAdminServer } from '../../support/admin/admin-servers.ts';
import { aclFor } from '../../support/admin/api-user.ts';
import { machineWith } from '../../support/admin/service-machine.ts';
import { asSuperuser, superuserKey } from '../../support/admin/superuser.ts';
import { track } from '../../support/child-processes.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { meerkatPath } from '../../support/shipped-command.ts';
import { assertShows, outputOf } from '../../support/shown-output.ts';
import { until } from '../../support/until.ts';

const posix = { skip: process.platform === 'win32' };

test('on a member that is not adopted, the verbs need no address', posix, async (t) => {
  const { server } = await startAdminServer(superuserKey);
  t.after(() => server.stop());
  const zk = await connect(server.connectString, {
    auth: [{ scheme: 'digest', auth: 'ann:secret' }],
  });
  t.after(() => zk.close());
  await zk.create('/secret', 'b', { acl: aclFor('ann:secret') });
  await zk.create('/config', '{"a":1,"b":1}');
  const changed = formatZxid(Number((await zk.setData('/config', '{"a":1,"b":2}')).mzxid));
  const machine = machineWith(server.configPath);
  const run = (line: string, auth = asSuperuser.authorization) =>
    runMeerkat(line.split(' '), { env: { ...machine, MEERKAT_AUTH: auth } });
  const json = async (line: string): Promise<Record<string, unknown>> => {
    const { stdout, stderr } = await run(`${line} --json`);
    assert.notEqual(stdout, '', stderr);
    return JSON.parse(stdout) as Record<string, unknown>;
  };
  const changesOf = async (line: string) => {
    const { changed, wouldChange } = await json(line);
    return { changed, wouldChange };
  };
  const dryRun = { changed: false, wouldChange: true };

  await t.test('without a superuser, the files tell the same as the admin server', async () => {
    const both = async (line: string): Promise<void> => {
      const [asked, read] = await Promise.all([run(line), run(line, '')]);
      assert.equal(asked.stderr, '');
      assert.match(read.stderr, /^Reading the files of this member/);
      assert.match(asked.stdout, /"?b\b/);
      assert.equal(read.stdout, asked.stdout);
    };
    await both('history diff /config');
    await both('history blame /config');
    await both(`history show /secret --before ${changed}`);
    assert.match((await run('undo /config', '')).stdout, /^plan: {2}create 0, change 1$/m);
  });

  await t.test('undo subtree reads the files of the member, and needs --apply', async () => {
    const line = `undo subtree /config --before ${changed}`;
    assert.deepEqual(await changesOf(line), dryRun);
    assert.match(
      (await run(`${line} --apply --json`)).stdout,
      /\n\{"written".*"changed":true\}\n$/,
    );
    assert.equal(Buffer.from((await zk.getData('/config')).data ?? []).toString(), '{"a":1,"b":1}');
  });

  await t.test('locks and doctor print what the guide for monitoring shows', async () => {
    const guide = 'guides/monitoring.md';
    const acquire = (signal?: AbortSignal) => new Mutex(zk, '/orders/lock').acquire({ signal });
    await using _lock = await acquire();
    const stop = new AbortController();
    const waiting = assert.rejects(acquire(stop.signal));
    await until('a client waits', async () => (await zk.getChildren('/orders/lock')).length === 2);
    for (const [index, line] of ['locks', 'locks /orders/lock'].entries()) {
      assertShows(outputOf(guide, 'A lock is not released', index), (await run(line)).stdout);
    }
    stop.abort();
    await waiting;
    assertShows(outputOf(guide, 'The doctor'), (await run('doctor')).stdout);
  });

  await t.test('a rule changes once, and not in a dry run', async () => {
    assert.deepEqual(await changesOf('rules block 10.0.3.7 --dry-run'), dryRun);
    assert.equal((await json('rules block 10.0.3.7')).changed, true);
    assert.equal((await json('rules block 10.0.3.7')).changed, false);
  });

  await t.test('a session is closed once, and not in a dry run', async () => {
    const line = `sessions close 0x${BigInt.asUintN(64, zk.sessionId).toString(16)}`;
    assert.deepEqual(await changesOf(`${line} --dry-run`), dryRun);
    assert.equal((await json(line)).changed, true);
    assert.equal((await json(line)).changed, false);
  });

  await t.test('a dry run fails like the change if its target does not exist', async () => {
    for (const line of ['sessions close 0x123', 'member step-down']) {
      const [planned, real] = await Promise.all([run(`${line} --dry-run`), run(line)]);
      assert.deepEqual([planned.code, planned.stderr], [1, real.stderr]);
    }
  });

  await t.test('can-stop says no for a standalone server', async () => {
    assert.equal((await run('member can-stop')).code, 1);
  });

  await t.test('the doctor checks the files of the member, unless a server is named', async () => {
    assert.match((await run('doctor')).stdout, /^ok +data files/m);
    assert.match((await run(`doctor ${server.connectString}`)).stdout, /^skipped +data files/m);
  });

  await t.test('a shell that is blocked after it was connected does not suspect TLS', async () => {
    const env = { ...process.env, ...machine };
    const shell = track(spawn(process.execPath, [meerkatPath, 'shell'], { env }));
    const stderr = text(shell.stderr);
    let stdout = '';
    shell.stdout.on('data', (part: Buffer) => (stdout += part.toString()));
    await until('it is connected', () => stdout.includes('SyncConnected'));
    assert.equal((await run('rules block 127.0.0.0/8')).code, 0);
    shell.stdin.end('ls /\nls /\n');
    const errors = await stderr;
    assert.equal((await run('rules remove 127.0.0.0/8')).code, 0);
    assert.match(errors, /a rule may block this client/);
    assert.doesNotMatch(errors, /TLS/);
  });

  await t.test('the shell says where its options belong', async () => {
    const { stderr } = await run('shell get /config --json');
    assert.match(stderr, /^--json is an option of the shell\. .* shell --json get \/config\n$/);
  });

  await t.test('the store is that of the member', async () => {
    const store = temporaryDirectory('store');
    assert.deepEqual(
      await changesOf(`backup init ${server.configPath} --store ${store} --dry-run`),
      dryRun,
    );
    assert.equal((await run(`backup now --store ${store}`)).code, 0);
    assert.deepEqual(await changesOf('backup drill --dry-run'), dryRun);
    assert.match((await run('backup list')).stdout, /^timeline .*not tested\n$/s);
  });
});
