import assert from 'node:assert/strict';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { readIdentity } from '@meerkat/archive/member-files';
import { declareStore } from '@meerkat/cli';
import { connect } from '@meerkat/client';
import { startAdminEnsemble } from '../../support/admin/admin-servers.ts';
import { backup } from '../../support/archive/backup-commands.ts';
import { listedLines } from '../../support/archive/stored-backup.ts';
import {
  backupKeys,
  drillEntries,
  objectsOf,
  untilBackup,
  untilLine,
  writeAndStore,
} from '../../support/archive/supervised-backup.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkat, runMeerkatOk } from '../../support/meerkat.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import type { ServerProcess } from '../../support/server-process.ts';
import { until } from '../../support/until.ts';

const voters = ['meerkat', 'meerkat', 'meerkat'] as const;

test('a member with a shorter period prunes nothing that the others keep', async (t) => {
  const store = temporaryDirectory('store');
  const eager = { 'backup.drillInterval': '1s', 'backup.keep': '1s' };
  const ensemble = await Ensemble.of(t, {
    voters,
    config: backupKeys(store),
    memberOptions: (id) => ({ config: id === 1 ? eager : { 'backup.drillInterval': 'never' } }),
  });
  await ensemble.start(3);
  const one = ensemble.member(1);
  await until(
    'it has drilled five times',
    async () => {
      await writeAndStore(one);
      return one.log.split('the restore test of the backup has passed').length > 5;
    },
    { deadlineMs: 180_000 },
  );
  assert.doesNotMatch(one.log, /pruned the backup/);
  for (const id of [2, 3]) {
    appendKeys(ensemble.member(id).configPath, { 'backup.keep': '1s' });
    await ensemble.member(id).stop();
    await ensemble.member(id).restart();
  }
  await untilLine(one, /pruned the backup/);
});

function emptyDisk({ dataDirectory }: ServerProcess): void {
  for (const name of readdirSync(dataDirectory)) {
    if (name !== 'myid') rmSync(join(dataDirectory, name), { recursive: true });
  }
}

/** Returns the output of `status`, once no member is slow. One that has just started can be. */
function healthyStatus(url: string): Promise<string> {
  let output = '';
  const ask = async () => {
    const { code, stdout, stderr } = await runMeerkat(['status', '--url', url]);
    output = stdout + stderr;
    if (/ acknowledges .* later than /.test(stdout)) return false;
    assert.equal(code, 0, output);
    return stdout;
  };
  return until('no member is slow', ask, { detail: () => output });
}

test('one key backs up an ensemble through the loss of one disk and of all', async (t) => {
  const store = temporaryDirectory('store');
  const config = { ...backupKeys(store), 'backup.interval': '1s', syncLimit: 60 };
  const { ensemble, urlOf } = await startAdminEnsemble(t, { config });
  const { members } = ensemble;

  await t.test('the members agree on one line, and one follower drills it', async () => {
    for (const member of members) await writeAndStore(member);
    for (const { id } of members) {
      const { state, failing } = await untilBackup(urlOf(id), ({ drill }) => drill === 'passed');
      assert.deepEqual([state, failing], ['current', []]);
    }
    assert.equal((await listedLines(store)).length, 1);
    const drillers = members.filter(({ log }) =>
      log.includes('a restore test of the backup begins'),
    );
    assert.equal(drillers.length, 1, ensemble.logTails());
    assert.notEqual(drillers[0], await ensemble.leader());
    await until('the turn ends', () => drillEntries(store).at(-1)?.member === null);
    // A member that was late for the first election has a snapshot, and no log of the start.
    assert.doesNotMatch(ensemble.logTails(), /does not back up: (?!The logs of this member)/);
    const stdout = await healthyStatus(urlOf(1));
    assert.match(stdout, /^The backup is [\d.]+ s old\. Its last restore test passed/m);
  });

  await t.test('a member with a new disk joins', async () => {
    const member = await ensemble.follower();
    await member.kill();
    emptyDisk(member);
    await member.restart();
    await writeAndStore(member);
    const stdout = await healthyStatus(urlOf(member.id));
    assert.match(stdout, /leads, \S+ joined it in/);
    assert.doesNotMatch(stdout, /election/);
  });

  await t.test('a member that has moved joins', async () => {
    const member = await ensemble.follower();
    await member.kill();
    const moved = `${member.dataDirectory}-moved`;
    renameSync(member.dataDirectory, moved);
    symlinkSync(moved, member.dataDirectory);
    await member.restart();
    await writeAndStore(member);
    assert.match(readIdentity(moved)?.path ?? '', /-moved$/);
  });

  await t.test('a copy of all members writes nothing, although it has the key', async (t) => {
    await ensemble.stop();
    const before = objectsOf(store);
    const copy = await Ensemble.of(t, { voters, config });
    for (const { id, dataDirectory } of copy.members)
      cpSync(`${ensemble.member(id).dataDirectory}/.`, dataDirectory, { recursive: true });
    await copy.start();
    const zk = await connect(copy.connectString, { sessionTimeoutMs: 60_000 });
    await zk.create('/only-in-the-copy');
    await zk.close();
    for (const member of copy.members) await untilLine(member, /this may be a copy/);
    assert.deepEqual(objectsOf(store), before);
  });

  await t.test('empty members begin no tree beside the backup', async () => {
    // Two members lose everything, and one keeps its permission.
    ensemble.member(1).wipe();
    for (const id of [2, 3]) emptyDisk(ensemble.member(id));
    for (const member of members) member.start();
    for (const member of members) await untilLine(member, /does not bootstrap an ensemble/);
    for (const member of members) assert.equal(await member.mode(), 'none');
    await ensemble.stop();
  });

  await t.test('an ensemble that has started empty neither writes nor prunes', async () => {
    const before = objectsOf(store);
    for (const { dataDirectory } of members) writeFileSync(join(dataDirectory, 'initialize'), '');
    const eager = { 'backup.drillInterval': '1s', 'backup.keep': '1s' };
    const originals = members.map(({ configPath }) => readFileSync(configPath, 'utf8'));
    for (const { configPath } of members) appendKeys(configPath, eager);
    await ensemble.start();
    for (const member of members) await untilLine(member, /has another history/);
    const { state } = await untilBackup(urlOf(2), ({ level }) => level === 'warning', 120_000);
    assert.equal(state, 'tooOld');
    assert.deepEqual(objectsOf(store), before);
    await ensemble.stop();
    for (const [i, { configPath }] of members.entries())
      writeFileSync(configPath, originals[i] ?? '');
  });

  await t.test(
    'the backup continues after a restore, also on a voter that has missed it',
    async () => {
      for (const member of members) emptyDisk(member);
      const restore = (id: number, ...args: string[]) =>
        runMeerkatOk([
          'restore',
          ensemble.member(id).configPath,
          '--source',
          store,
          ...args,
          '--apply',
        ]);
      const [name = ''] = /(?<=--as )r\d+/.exec((await restore(1, '--at', 'latest')).stdout) ?? [];
      await restore(2, '--as', name);
      await ensemble.start();
      for (const member of members) await writeAndStore(member);
      await until('the new line is drilled', () => drillEntries(store).at(-1)?.last?.line === 2);
      assert.equal(drillEntries(store).at(-1)?.last?.problem, null);
      assert.deepEqual(
        (await listedLines(store)).map(({ reason }) => reason),
        ['init', 'restore'],
      );
    },
  );
});

function appendKeys(file: string, keys: Record<string, string>): void {
  for (const [key, value] of Object.entries(keys)) appendFileSync(file, `${key}=${value}\n`);
}

test('after a move of the whole ensemble, one `backup join` admits all members', async (t) => {
  const store = temporaryDirectory('store');
  const ensemble = await Ensemble.of(t, {
    voters,
    config: { ...backupKeys(store), syncLimit: 60 },
  });
  await ensemble.start();
  for (const member of ensemble.members) await writeAndStore(member);
  await ensemble.stop();
  for (const { dataDirectory } of ensemble.members) {
    const file = join(dataDirectory, 'backup.id');
    writeFileSync(file, readFileSync(file, 'utf8').replace('"host": "', '"host": "former-'));
  }
  await ensemble.start();
  const { configPath } = ensemble.member(1);
  await untilLine(ensemble.member(1), /has moved, run `.*backup join \S+zoo.cfg` on one member/);
  const { stdout } = await runMeerkat(['doctor', configPath]);
  assert.match(stdout, /^warning +backup .*this may be a copy/m);
  assert.match(await backup(['join', configPath]), /continue by themselves/);
  for (const member of ensemble.members) await writeAndStore(member);
});

test('a folder that the members do not share gets one store, and the others say why', async (t) => {
  // The same address leads to another folder for each member.
  const config = { ...backupKeys('/proc/self/cwd/store'), syncLimit: 60 };
  const ensemble = await Ensemble.of(t, { voters, config });
  for (const { directory } of ensemble.members) {
    mkdirSync(join(directory, 'store'));
    declareStore(join(directory, 'store'));
  }
  await ensemble.start();
  const leader = await ensemble.leader();
  await writeAndStore(leader);
  for (const member of ensemble.without(leader)) {
    await untilLine(member, /Mount the folder, which must be the same on all members/);
    assert.deepEqual(objectsOf(join(member.directory, 'store')), []);
  }
});

test('the secure ensemble needs no certificate for its encrypted backup', async (t) => {
  const folder = temporaryDirectory('store');
  const keyFile = join(folder, 'key');
  writeFileSync(keyFile, 'ab'.repeat(32));
  mkdirSync(join(folder, 'zk'));
  declareStore(join(folder, 'zk'));
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start(
    `backup.store=${folder}/zk\nbackup.keyFile=${keyFile}\nbackup.interval=500ms\n`,
  );
  const identity = ['--client-configuration', join(ensemble.user('admin'), 'client.properties')];
  await until('the drill has passed', async () => {
    const { stdout } = await runMeerkat(['status', '--json', ...identity]);
    return stdout !== '' && (JSON.parse(stdout) as Cluster).backup?.drill === 'passed';
  });
  await until('all have joined', () =>
    [1, 2, 3].every((id) => readIdentity(join(ensemble.machine(id), 'data')) !== null),
  );
  assert.match(
    (await runMeerkat(['backup', 'list', '--store', `${folder}/zk`])).stderr,
    /is encrypted/,
  );
  const restore = ['restore', 'zoo.cfg', '--source', `${folder}/zk`, '--at', 'latest'];
  assert.match((await runMeerkatOk(restore, { cwd: ensemble.machine(1) })).stdout, /--apply/);
});
