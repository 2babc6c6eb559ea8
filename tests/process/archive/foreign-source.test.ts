/* `undo` writes only the history of its own ensemble, unless the user has typed both. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect, type ZooKeeper } from '@meerkat/client';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { freePort } from '../../support/ports.ts';
import { peersOf, ServerProcess, type Target } from '../../support/server-process.ts';

interface Side {
  readonly server: ServerProcess;
  readonly zk: ZooKeeper;
  readonly store: string;
}

const subtree = ['undo', 'subtree', '/app', '--at', 'latest', '--apply'];

for (const target of ['meerkat', 'java'] as const) {
  peerTest(`the source of another server is refused on ${target}`, peersOf([target]), async (t) => {
    // Both have the same paths and zxids.
    const [production, staging] = [await startSide(t, target), await startSide(t, 'meerkat')];
    for (const [side, value] of [
      [production, 'production'],
      [staging, 'staging'],
    ] as const) {
      await side.zk.create('/app/db', 'first', { parents: 'persistent' });
      await side.zk.setData('/app/db', value);
      await backUp(side);
    }
    // A source that is ahead of the ensemble needs no comparison.
    for (let count = 0; count < 10; count++) await production.zk.setData('/', '');
    const { mzxid } = (await staging.zk.getData('/app/db')).stat;
    const server = production.server.connectString;
    const byZxid = ['undo', `0x${mzxid.toString(16)}`, '--apply'];
    for (const [args, env] of [
      [[...subtree, '--server', server], { MEERKAT_STORE: staging.store }],
      [[...byZxid, '--server', server], { MEERKAT_STORE: staging.store }],
      [subtree, { MEERKAT_STORE: staging.store, MEERKAT_SERVER: server }],
      [[...subtree, '--source', staging.store], { MEERKAT_SERVER: server }],
      [[...subtree, '--source', join(staging.store, '000001')], { MEERKAT_SERVER: server }],
      [
        ['undo', '/app/db', '--apply', '--source', staging.server.configPath],
        { MEERKAT_SERVER: server },
      ],
    ] as const) {
      const reason = target === 'java' ? /it has another history of \// : /its history id is/;
      assert.match(await refused(args, env), reason);
      assert.equal(await valueOf(production), 'production');
    }

    await run([...subtree, '--server', server, '--source', staging.store], {});
    assert.equal(await valueOf(production), 'staging');
  });

  peerTest(`its own source is taken on a busy ${target}`, peersOf([target]), async (t) => {
    const side = await startSide(t, target);
    const { zk, server, store } = side;
    await zk.create('/app/db', 'good', { parents: 'persistent' });
    await zk.create('/busy');
    await zk.create('/private', '', { acl: [{ scheme: 'ip', id: '10.0.0.9', perms: 31 }] });
    await backUp(side);
    const stop = new AbortController();
    const writer = (async () => {
      while (!stop.signal.aborted) {
        await zk.setData('/busy', 'x');
        await zk.delete(await zk.create('/busy/job-', '', { mode: 'ephemeralSequential' }));
      }
    })();
    try {
      const env = { MEERKAT_SERVER: server.connectString };
      await zk.deleteTree('/app');
      const output = await run(subtree, { ...env, MEERKAT_STORE: store });
      assert.ok(output.includes(`Source: ${store}.`), output);
      assert.equal(await valueOf(side), 'good');

      await zk.setData('/app/db', 'bad');
      await run(['undo', '/app/db', '--apply', '--source', server.configPath], env);
      assert.equal(await valueOf(side), 'good');
    } finally {
      stop.abort();
      await writer;
    }
  });
}

test('a clone and its original do not take the source of each other', async (t) => {
  const original = await startSide(t, 'meerkat');
  await original.zk.create('/app/db', 'production', { parents: 'persistent' });
  await backUp(original);
  const server = new ServerProcess(await freePort(), { target: 'meerkat' });
  const restore = ['restore', server.configPath, '--source', original.store, '--at', 'latest'];
  await runMeerkatOk([...restore, '--clone', '--apply']);
  await server.restart();
  const clone = await sideOf(t, server);
  await clone.zk.setData('/app/db', 'staging');
  await backUp(clone);
  await original.zk.create('/app/later');
  await backUp(original);
  const into = (side: Side, from: Side): Promise<string> =>
    refused(subtree, { MEERKAT_SERVER: side.server.connectString, MEERKAT_STORE: from.store });

  assert.match(await into(original, clone), /its history id is/);
  assert.match(await into(clone, original), /its history id is/);
  assert.deepEqual([await valueOf(original), await valueOf(clone)], ['production', 'staging']);
});

test('a copy of the files that has gone on is refused, also beside the client file', async (t) => {
  const original = await startSide(t, 'meerkat');
  await original.zk.create('/app/db', 'production', { parents: 'persistent' });
  const server = new ServerProcess(await freePort(), { target: 'meerkat' });
  const files = ({ dataDirectory }: ServerProcess): string => join(dataDirectory, 'version-2');
  cpSync(files(original.server), files(server), { recursive: true });
  await server.restart();
  const copy = await sideOf(t, server);
  for (let count = 0; count < 20; count++) await copy.zk.setData('/app/db', 'copy');
  const file = join(server.directory, 'client.properties');
  writeFileSync(file, `meerkat.server=${original.server.connectString}\n`);

  for (const source of [{ MEERKAT_STORE: server.configPath }, {}]) {
    const env = { MEERKAT_CLIENT_CONFIGURATION: file, ...source };
    assert.match(await refused(subtree, env), /it has transactions that the ensemble lacks/);
  }
  for (let count = 0; count < 30; count++) await original.zk.setData('/', '');
  const env = { MEERKAT_CLIENT_CONFIGURATION: file };
  assert.match(await refused(subtree, env), /it has another history of \/app\/db/);
  assert.equal(await valueOf(original), 'production');
});

test('a copy of the files is refused if only its snapshot has its own write', async (t) => {
  const original = await startSide(t, 'meerkat');
  await original.zk.create('/app/db', 'production', { parents: 'persistent' });
  const server = new ServerProcess(await freePort(), {
    target: 'meerkat',
    config: { snapCount: 10 },
  });
  const files = ({ dataDirectory }: ServerProcess): string => join(dataDirectory, 'version-2');
  cpSync(files(original.server), files(server), { recursive: true });
  await server.restart();
  const copy = await sideOf(t, server);
  const { mzxid } = await copy.zk.setData('/app/db', 'copy');
  // These transactions change no znode.
  for (let count = 0; count < 30; count++)
    await copy.zk.multi([{ op: 'check', path: '/', version: -1 }]);
  await server.stop();
  const snapshots = readdirSync(files(server)).filter((name) => name.startsWith('snapshot.'));
  assert.ok(
    snapshots.some((name) => BigInt(`0x${name.split('.')[1]}`) >= mzxid),
    snapshots.join(),
  );
  for (let count = 0; count < 60; count++) await original.zk.setData('/', '');

  const env = { MEERKAT_SERVER: original.server.connectString, MEERKAT_STORE: server.configPath };
  assert.match(await refused(subtree, env), /it has another history of \/app\/db/);
  assert.equal(await valueOf(original), 'production');
});

for (const target of ['meerkat', 'java'] as const) {
  const peers = peersOf([target]);

  peerTest(
    `its own source is taken on ${target} after the deletion of all data`,
    peers,
    async (t) => {
      const side = await startSide(t, target);
      const env = { MEERKAT_SERVER: side.server.connectString };
      await side.zk.create('/app/db', 'good', { parents: 'persistent' });
      for (const source of [side.server.configPath, side.store]) {
        await side.zk.deleteTree('/app');
        await backUp(side);
        await run(['undo', '/app', '--apply', '--source', source], env);
        assert.equal(await valueOf(side), 'good');
      }
    },
  );

  peerTest(`a backup from before a restart of ${target} is taken`, peers, async (t) => {
    const side = await startSide(t, target);
    await side.zk.create('/app/db', 'good', { parents: 'persistent' });
    await backUp(side);
    // Every write in the backup is overwritten. Meerkat needs no old znode either.
    await side.zk.delete('/app/db');
    await (target === 'java' ? side.zk.setData('/app', 'new') : side.zk.delete('/app'));
    await side.server.stop();
    await side.server.restart();
    await run(subtree, { MEERKAT_SERVER: side.server.connectString, MEERKAT_STORE: side.store });
    assert.equal(await valueOf(side), 'good');
  });

  peerTest(`equal zxids do not make a source one of ${target}`, peers, async (t) => {
    const [production, staging] = [await startSide(t, target), await startSide(t, 'meerkat')];
    await production.zk.delete(await production.zk.create('/orders'));
    await staging.zk.delete(await staging.zk.create('/test-mode'));
    await backUp(staging);
    const args = ['undo', `0x${staging.zk.lastZxid.toString(16)}`, '--apply'];
    const server = ['--server', production.server.connectString];
    assert.match(
      await refused([...args, ...server], { MEERKAT_STORE: staging.store }),
      target === 'java' ? /one of them has no history id/ : /its history id is/,
    );
    assert.equal(await production.zk.exists('/test-mode'), null);
  });
}

async function startSide(t: TestContext, target: Target): Promise<Side> {
  return sideOf(t, await ServerProcess.start({ target }));
}

async function sideOf(t: TestContext, server: ServerProcess): Promise<Side> {
  const zk = await connect(server.connectString);
  t.after(() => zk.close());
  t.after(() => server.stop());
  return { server, zk, store: temporaryDirectory('store') };
}

async function backUp({ server, store }: Side): Promise<void> {
  await runMeerkatOk(['backup', 'now', server.configPath, '--store', store]);
}

async function valueOf({ zk }: Side): Promise<string | null> {
  return (await zk.getData('/app/db')).text;
}

async function run(args: readonly string[], env: Record<string, string>): Promise<string> {
  const journal = ['--journal', temporaryDirectory('journal')];
  return (await runMeerkatOk([...args, ...journal], { env })).stderr;
}

async function refused(args: readonly string[], env: Record<string, string>): Promise<string> {
  const journal = ['--journal', temporaryDirectory('journal')];
  const { code, stderr } = await runMeerkat([...args, ...journal], { env });
  assert.equal(code, 1, `${args.join(' ')}\n${stderr}`);
  assert.match(stderr, /type both --source and/);
  return stderr;
}
