import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseSegment, segmentReader } from '@meerkat/archive';
import { connect } from '@meerkat/client';
import { fileHeaderBytes } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { ApiUser, refused } from '../../support/admin/api-user.ts';
import { ArchiverProcess } from '../../support/archive/backup-commands.ts';
import { meerkat, refusal } from '../../support/archive/restore-commands.ts';
import { connectedServer, createZnodes } from '../../support/archive/stored-backup.ts';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkat } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { type Config, ServerProcess } from '../../support/server-process.ts';

const run = (...args: string[]) => runMeerkat(args);

function segmentsOf(store: string): string[] {
  const names = readdirSync(store, { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => /log\.\w+(\.gz)?$/.test(name))
    .sort()
    .map((name) => join(store, name));
}

/**
 * Sets `/value` to `new` at the end of epoch 1, and writes in epoch 2. Then removes that change
 * without a trace from the member's log, and from a store, as an earlier archiver would have.
 */
async function hideChange(t: TestContext, config: Config) {
  const port = await freePort();
  const admin = { 'admin.enableServer': 'true', 'admin.serverPort': port };
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat'],
    config: { standaloneEnabled: 'false', maxSessionTimeout: 600_000, ...admin, ...config },
  });
  await ensemble.start();
  const server = ensemble.member(1);
  const store = temporaryDirectory('store');
  const backUp = () => meerkat('backup', 'now', server.configPath);
  await meerkat('backup', 'init', server.configPath, '--store', store, '--packing', 'none');
  const zk = await connect(server.connectString, { sessionTimeoutMs: 600_000 });
  t.after(() => zk.close());
  await zk.create('/value', 'old');
  await backUp();
  await zk.setData('/value', 'new');
  await backUp();
  await server.stop();
  await server.restart();
  const later = await withClient(server, (other) => other.setData('/value', 'later'));
  await backUp();

  const [kept = '', lost = '', next = ''] = segmentsOf(store);
  const lastZxid = parseSegment(readFileSync(kept)).end.zxid;
  rmSync(lost);
  const segment = readFileSync(next);
  segment.writeBigInt64BE(BigInt(lastZxid), fileHeaderBytes - 8);
  writeFileSync(next, segment);
  const logPath = join(server.dataDirectory, 'version-2/log.100000001');
  const log = readFileSync(logPath);
  const reader = segmentReader(log);
  while (reader.next() && reader.zxid <= lastZxid);
  const start = reader.offset;
  while (reader.next() && reader.zxid < 0x200000001);
  writeFileSync(logPath, Buffer.concat([log.subarray(0, start), log.subarray(reader.offset)]));

  const [change, point] = [Number(later.mzxid), Number(later.mzxid) - 1].map(formatZxid) as [
    string,
    string,
  ];
  const target = ['--server', server.connectString, '--journal', temporaryDirectory('journal')];
  const writers = (source: string) => [
    ['undo', 'subtree', '/value', '--at', point, '--source', source, ...target, '--apply'],
    ['undo', change, '--source', source, ...target, '--apply'],
    ['restore', server.configPath, '--at', point, '--source', source],
  ];
  const value = () => withClient(server, async (other) => (await other.getData('/value')).text);
  return { server, store, point, writers, value, api: new ApiUser(`http://127.0.0.1:${port}`) };
}

test('no command gives a state from behind a hidden gap', async (t) => {
  const { server, store, point, writers, value, api } = await hideChange(t, {});
  const finding = /lacks transactions between 0x1\w+ and 0x200000001|digests are not equal/;
  const folder = temporaryDirectory('fetched');
  for (const command of [
    ['backup', 'get', folder, '--store', store],
    ['backup', 'drill', '--store', store],
    ['history', 'show', '/value', '--at', point, '--source', store],
    ['history', 'show', '/value', '--before', '0x200000001', '--source', server.configPath],
    ['history', 'blame', '/value', '--at', point, '--source', server.configPath],
    ...writers(store),
  ]) {
    assert.match(await refusal(...command), finding, command.join(' '));
  }
  assert.deepEqual(readdirSync(folder), []);
  assert.equal(await value(), 'later');
  const { stdout, stderr } = await run('history', 'diff', '/value', '--source', store);
  assert.match(stderr, /may lack transactions between 0x1\w+ and 0x200000001/);
  assert.doesNotMatch(stdout, /^-.*old/m);
  await refused(api.send('GET', `/past/znodes/value?at=${point}`), 410, 'TOOOLD');
});

test('without digests, readers name an election, and writers need an option', async (t) => {
  const { store, point, writers, value, api } = await hideChange(t, { 'digest.enabled': 'false' });
  const get = ['backup', 'get', temporaryDirectory('fetched'), '--store', store];
  for (const command of [get, ...writers(store)]) {
    assert.match(await refusal(...command), /unverified election.*--unverified-is-fine/);
  }
  assert.equal(await value(), 'later');
  for (const command of [
    ['history', 'show', '/value', '--at', point, '--source', store],
    [...get, '--unverified-is-fine'],
  ]) {
    const { code, stderr } = await run(...command);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /crosses an unverified election.* and 0x200000001/);
  }
  const znode = await api.get<{ unverifiedElection: string }>(`/past/znodes/value?at=${point}`);
  assert.equal(znode.unverifiedElection, '0x200000001');
});

test('a store refuses another server, and notices the loss of its last segment', async (t) => {
  const { server, configuration, zk } = await connectedServer(t, { target: 'meerkat' });
  const store = temporaryDirectory('store');
  await zk.create('/production');
  await meerkat('backup', 'now', configuration, '--store', store);

  await t.test('a server with more writes and without its old logs cannot join', async (t) => {
    const staging = await connectedServer(t, { target: 'meerkat', config: { snapCount: 10 } });
    for (let round = 0; round < 10; round++) await createZnodes(staging.zk, 10);
    rmSync(join(staging.server.dataDirectory, 'version-2/log.1'));
    const message = await refusal('backup', 'join', staging.configuration, '--store', store);
    assert.match(message, /another history than .*000001: its id is [0-9a-f]{32}, not/);
    assert.ok(!existsSync(join(staging.server.dataDirectory, 'backup.id')));
  });

  await t.test('the doctor names the loss, and a running archiver repairs it', async (t) => {
    const first = new ArchiverProcess(t, [configuration]);
    const zxid = await createZnodes(zk, 1);
    await first.untilStored(zxid);
    // The status of a round is written before the next round is printed.
    await first.untilStored(zxid);
    await first.kill();
    rmSync(segmentsOf(store).at(-1) ?? '');
    const { stdout } = await run('doctor', configuration);
    assert.match(stdout, /critical +backup +the store ends at 0x2, but .* through 0x3/);

    const second = new ArchiverProcess(t, [configuration]);
    await second.untilStored(zxid);
    const reported = second.until('reports the loss', ({ problem }) =>
      /has lost/.test(problem ?? ''),
    );
    rmSync(segmentsOf(store).at(-1) ?? '');
    await reported;
    await second.untilStored(await createZnodes(zk, 1));
    assert.match(await meerkat('backup', 'drill', '--store', store), /ends at 0x4/);
  });

  await t.test('a clone knows the id of its original, and cannot join its store', async () => {
    const folder = temporaryDirectory('clone');
    const file = join(folder, 'zoo.cfg');
    writeFileSync(file, `dataDir=${folder}\nclientPort=${await freePort()}\n`);
    await meerkat('restore', file, '--source', store, '--at', 'latest', '--clone', '--apply');
    assert.match(await refusal('backup', 'join', file, '--store', store), /has left the history/);
  });

  await t.test(
    'the result of backup get starts without an id, and can begin a new line',
    async () => {
      const directory = temporaryDirectory('fetched');
      await meerkat('backup', 'get', join(directory, 'data'), '--store', store);
      assert.ok(!existsSync(join(directory, 'data/version-2/historyId')));
      const copy = await ServerProcess.start({ target: server.target, directory });
      t.after(() => copy.kill());
      assert.ok(await withClient(copy, (other) => other.exists('/production')));
      await meerkat('backup', 'join', copy.configPath, '--store', store, '--new-timeline');
      assert.match(await meerkat('backup', 'now', copy.configPath), /000002: fork.*\n +restorable/);
    },
  );
});
