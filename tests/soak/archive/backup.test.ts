import assert from 'node:assert/strict';
import {
  cpSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@meerkat/client';
import { formatZxid } from '@meerkat/protocol';
import { openSource } from '#packages/cli/src/past/open-source.ts';
import { ArchiverProcess, backup, refusedBackup } from '../../support/archive/backup-commands.ts';
import {
  connectedServer,
  createZnodes,
  fetchedDirectory,
  listedLines,
} from '../../support/archive/stored-backup.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { fourLetterWord } from '../../support/four-letter-words.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import { dumpTree } from '../../support/tree-dump.ts';
import { treeOf } from '../../support/trees.ts';

peerTest(
  'Java serves the files of `backup get` with the same znodes and digest',
  ['java', 'javac', 'zookeeper.jar'],
  async (t) => {
    const { server, configuration, zk } = await connectedServer(t, { config: { snapCount: 100 } });
    const store = temporaryDirectory('store');
    await createZnodes(zk, 300);
    await backup(['now', server.dataDirectory, '--server', server.connectString, '--store', store]);
    await zk.create('/ephemeral', '', { mode: 'ephemeral' });
    // The word `hash` shows the digests of the zxids that are multiples of 128.
    const zxid = await createZnodes(zk, 512 - (await createZnodes(zk, 1)));
    const expected = await treeOf(zk);
    await createZnodes(zk, 5);
    await backup(['now', configuration]);

    const directory = await fetchedDirectory(['--store', store, '--at', formatZxid(zxid)]);
    const [, digest = ''] = /^0*200: (\d+)/m.exec(await fourLetterWord(server.port, 'hash')) ?? [];
    const dump = await dumpTree(join(directory, 'data'));
    assert.deepEqual(dump.match(/^digest .*/gm), [`digest ${BigInt(digest).toString(16)}`]);
    const java = await connectedServer(t, { target: 'java', directory });
    assert.deepEqual(await treeOf(java.zk), expected);
    assert.match(await refusedBackup(['get', join(directory, 'data'), '--store', store]), /exists/);
  },
);

test('three archivers make one chain, although they are killed 50 times and members fail', async (t) => {
  const config = { snapCount: 500, syncLimit: 60, forceSync: 'no' };
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'], config });
  await ensemble.start(3);
  const store = temporaryDirectory('store');
  const files = ensemble.members.map(({ configPath }) => configPath);
  for (const file of files)
    await backup([file === files[0] ? 'init' : 'join', file, '--store', store]);
  const zk = await connect(ensemble.member(2).connectString, { sessionTimeoutMs: 60_000 });
  t.after(() => zk.close());
  // A member that has joined late lacks the start of the log, and would begin a second range.
  await backup(['now', ensemble.member(3).configPath]);

  let killsLeft = 50;
  async function killRepeatedly(file: string): Promise<void> {
    while (killsLeft-- > 0) {
      const archiver = new ArchiverProcess(t, [file, '--interval', '10ms']);
      await archiver.until('runs', () => true);
      for (let i = 0; i < 2 + (killsLeft % 4); i++) await createZnodes(zk, 10);
      await archiver.kill();
    }
  }
  await Promise.all(files.map(killRepeatedly));

  // The leader archives alone, then the others stand by, then its server dies.
  const start = (id: number) => new ArchiverProcess(t, [ensemble.member(id).configPath]);
  const first = start(3);
  await first.untilStored(await createZnodes(zk, 10));
  const [second] = [start(2), start(1)];
  await ensemble.untilEqual();
  await ensemble.member(3).kill();
  await first.until('misses its member', ({ problem }) => /Cannot ask/.test(problem ?? ''));
  await ensemble.leader();
  await ensemble.untilServing();
  const survivor = await connect(ensemble.member(1).connectString, { sessionTimeoutMs: 60_000 });
  t.after(() => survivor.close());
  const lastZxid = await createZnodes(survivor, 10);
  await second.untilStored(lastZxid);

  const [line] = await listedLines(store);
  assert.deepEqual(
    line?.ranges.map(({ through }) => through),
    [formatZxid(lastZxid)],
  );
  // Reading the chain from its start checks that each object continues the one before it.
  const copy = await connectedServer(t, { directory: await fetchedDirectory(['--store', store]) });
  assert.deepEqual(
    (await copy.zk.getChildren('/')).sort(),
    (await survivor.getChildren('/')).sort(),
  );
  assert.ok(readdirSync(join(store, '000001/authors')).includes('3'));
  await Promise.all([zk.close(), survivor.close()]);
});

test('a copied data directory cannot write to the store, and a fork needs a new line', async (t) => {
  const { server, configuration, zk } = await connectedServer(t);
  const store = temporaryDirectory('store');
  await backup(['init', configuration, '--store', store]);
  const directory = temporaryDirectory('copy');
  cpSync(server.dataDirectory, join(directory, 'data'), {
    recursive: true,
    filter: (path) => !/lock/.test(path.slice(server.dataDirectory.length)),
  });
  await createZnodes(zk, 3);
  await backup(['now', configuration]);

  const copy = await connectedServer(t, { directory });
  const zxid = await createZnodes(copy.zk, 10);
  const refusal = /backup.id was written for .*, but this is .*backup join/;
  assert.match(await refusedBackup(['run', copy.configuration]), refusal);
  const identity = join(server.dataDirectory, 'backup.id');
  writeFileSync(identity, readFileSync(identity, 'utf8').replace('"host": "', '"host": "other-'));
  assert.match(await refusedBackup(['now', configuration]), refusal);
  rmSync(identity);
  assert.match(
    await refusedBackup(['now', configuration, '--store', store]),
    /already has a backup/,
  );

  assert.match(
    await refusedBackup(['join', copy.configuration]),
    /has forked.*backup join \S+ --store \S+ --new-timeline/,
  );
  // A copy that is put in the place of its original has a valid identity.
  const copied = join(copy.server.dataDirectory, 'backup.id');
  const path = realpathSync(copy.server.dataDirectory);
  writeFileSync(
    copied,
    JSON.stringify({ ...(JSON.parse(readFileSync(copied, 'utf8')) as object), path }),
  );
  assert.match(await refusedBackup(['run', copy.configuration]), /has forked.*--new-timeline/);
  await backup(['init', copy.configuration, '--new-timeline']);
  assert.match(
    await backup(['now', copy.configuration]),
    new RegExp(`000002: fork.*\n.* through ${formatZxid(zxid)},`),
  );
  assert.equal((await openSource(store)).name, `${store}/000002`);
  assert.equal((await openSource(`${store}/000001`)).name, `${store}/000001`);
});

test('a member that has only a port with TLS is archived with a certificate', async (t) => {
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start();
  await ensemble.connect('orders', 1);
  const cwd = ensemble.machine(1);
  cpSync(ensemble.user('orders'), cwd, { recursive: true });
  renameSync(join(cwd, 'client.properties'), join(cwd, 'orders.properties'));
  const args = ['backup', 'now', 'zoo.cfg', '--store', 'store'];
  assert.match((await runMeerkat(args, { cwd })).stderr, /only a port with TLS/);
  const identity = ['--client-configuration', 'orders.properties'];
  assert.match((await runMeerkatOk([...args, ...identity], { cwd })).stdout, /restorable from/);

  await ensemble.close();
  const joined = join(cwd, 'data', 'backup.id');
  rmSync(joined);
  const restore = ['restore', 'zoo.cfg', '--source', 'store', '--at', 'latest', '--apply'];
  assert.match((await runMeerkatOk(restore, { cwd })).stdout, /cannot back up yet.*backup join/);
  const again = [...restore.slice(0, 4), '--as', 'r100', '--apply', ...identity];
  assert.doesNotMatch((await runMeerkatOk(again, { cwd })).stdout, /backup join/);
  assert.match(readFileSync(joined, 'utf8'), /orders.properties/);
});
