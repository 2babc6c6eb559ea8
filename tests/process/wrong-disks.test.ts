import assert from 'node:assert/strict';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect } from '@meerkat/client';
import { backupKeys, writeAndStore } from '../support/archive/supervised-backup.ts';
import { withClient } from '../support/clients.ts';
import { Ensemble } from '../support/ensemble.ts';
import { logFiles } from '../support/log-files.ts';
import { runMeerkat } from '../support/meerkat.ts';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';
import { freePort } from '../support/ports.ts';
import { ServerProcess } from '../support/server-process.ts';

/* The rules are tested in the simulator. These tests follow an operator through the messages. */

async function threeMembers(t: TestContext) {
  const adminPorts = [await freePort(), await freePort(), await freePort()];
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    config: { preAllocSize: 64 },
    memberOptions: (id) => ({
      config: { 'admin.enableServer': 'true', 'admin.serverPort': adminPorts[id - 1] },
    }),
  });
  await ensemble.start();
  const [one, two, three] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
  return { ensemble, one, two, three, adminPorts };
}

async function create(server: ServerProcess, path: string): Promise<void> {
  await server.untilServing();
  await withClient(server, (zk) => zk.create(path, 'data'));
}

async function childrenOn(server: ServerProcess): Promise<string[]> {
  await server.untilServing();
  const zk = await connect(server.connectString);
  await zk.sync('/');
  const names = await zk.getChildren('/');
  await zk.close();
  return names.filter((name) => name !== 'zookeeper').sort();
}

/** Waits for a line of the log, and returns the arguments of the command in it. */
function untilAdvice(server: ServerProcess, pattern: RegExp): Promise<string[]> {
  return server.until(`it logs ${pattern}`, async () => {
    const line = server.log.split('\n').findLast((each) => pattern.test(each));
    return /`meerkat ((?:accept-loss|member discard-data) [^`]+)`/
      .exec(line ?? '')?.[1]
      ?.split(' ');
  });
}

function version2({ dataDirectory }: ServerProcess): string {
  return join(dataDirectory, 'version-2');
}

test('an empty volume does not vote; the wait is explained, and one command ends it', async (t) => {
  const { ensemble, one, two, three, adminPorts } = await threeMembers(t);
  await create(one, '/before');
  await ensemble.untilEqual();
  await one.kill();
  await ensemble.leader();
  await create(await ensemble.leader(), '/acknowledged');
  await ensemble.kill();
  two.wipe();
  for (const member of [one, two]) member.start();
  const command = await untilAdvice(one, /server 2 has lost the data.*waits for server 3/);
  const { reason } = await one.until('its probe knows', async () => {
    const response = await fetch(`http://127.0.0.1:${adminPorts[0]}/health/ready`);
    const body = (await response.json()) as { reason: string };
    return response.status === 503 && body.reason.includes('Waiting') && body;
  });
  assert.ok(reason.includes(`meerkat accept-loss ${one.configPath}`), reason);
  const doctor = await runMeerkat(['doctor', one.configPath]);
  assert.match(doctor.stdout, /^critical +ensemble +server\.1 has no leader: .*accept-loss/m);
  const refused = await runMeerkat(['accept-loss', two.configPath]);
  assert.deepEqual([refused.code, /has no data/.test(refused.stderr)], [1, true]);
  assert.equal(await one.mode(), 'none');

  assert.equal((await runMeerkat(command)).code, 0);
  await create(two, '/later');
  three.start();
  assert.deepEqual(await childrenOn(three), ['before', 'later']);
  const [cut = ''] = logFiles(join(three.dataDirectory, 'version-2.cut-1'));
  assert.match((await runMeerkat(['log', cut])).stdout, /\/acknowledged/);
  assert.match(
    (await runMeerkat(['doctor', three.configPath])).stdout,
    /kept in .*version-2\.cut-1/,
  );
});

test('an empty majority leaves the last copy alone, and a foreign disk wins no start of all', async (t) => {
  const { ensemble, one, two, three } = await threeMembers(t);
  await create(three, '/old');
  await ensemble.untilEqual();
  // A later epoch than the new history will have.
  await ensemble.kill();
  await ensemble.start();
  await ensemble.kill();
  for (const member of [one, two]) member.wipe();
  for (const member of [one, two]) member.start();
  await create(one, '/new');
  await ensemble.kill();
  three.start();
  await three.untilUp();
  for (const member of [one, two]) member.start();
  assert.deepEqual(await childrenOn(two), ['new']);
  const command = await untilAdvice(
    three,
    /If its data is the right one.*Only if its data is not needed/,
  );
  assert.equal(await three.mode(), 'none');

  assert.equal((await runMeerkat(command)).code, 0);
  assert.deepEqual(await childrenOn(three), ['new']);
  const [log = ''] = logFiles(join(three.dataDirectory, 'version-2.replaced-1'));
  assert.match((await runMeerkat(['log', log])).stdout, /\/old/);
  assert.match((await runMeerkat(['doctor', three.configPath])).stdout, /^warning.*replaced-1/m);
});

test('the doctor finds a hidden gap; a member heals it, and alone a server needs consent', async (t) => {
  const { ensemble, three } = await threeMembers(t);
  for (const path of ['/first', '/second']) {
    await ensemble.start();
    await create(three, path);
    await ensemble.untilEqual();
    await ensemble.kill();
  }
  for (const member of ensemble.members)
    for (const name of ['historyId', 'chain']) rmSync(join(version2(member), name));
  rmSync(logFiles(version2(three))[0] ?? '');
  const doctor = await runMeerkat(['doctor', three.configPath]);
  assert.match(doctor.stdout, /^critical +data files +The tree differs from the digests/m);

  const alone = new ServerProcess(await freePort(), {});
  t.after(() => alone.kill());
  cpSync(version2(three), version2(alone), { recursive: true });
  for (const name of ['currentEpoch', 'acceptedEpoch']) rmSync(join(version2(alone), name));
  alone.start();
  await alone.ended();
  assert.equal(alone.ending, 3);
  assert.equal((await runMeerkat(await untilAdvice(alone, /The tree differs/))).code, 0);
  alone.start();
  assert.deepEqual(await childrenOn(alone), ['second']);
  assert.ok(!readdirSync(alone.dataDirectory).includes('accept-loss'));

  await ensemble.start();
  for (const member of ensemble.members) {
    assert.deepEqual(await childrenOn(member), ['first', 'second']);
  }
});

test('the doctor and the start miss the newest log, until the command in the message', async (t) => {
  const server = new ServerProcess(await freePort(), {});
  t.after(() => server.kill());
  for (const path of ['/first', '/second']) {
    server.start();
    await create(server, path);
    await server.kill();
  }
  rmSync(logFiles(version2(server)).at(-1) ?? '');
  const doctor = await runMeerkat(['doctor', server.configPath]);
  assert.match(doctor.stdout, /^critical +data files +The log log\.\w+ is missing or empty/m);
  server.start();
  await server.ended();
  assert.equal(server.ending, 3);
  const { stdout } = await runMeerkat(await untilAdvice(server, /is missing or empty/));
  assert.match(stdout, /gives up any transaction after 0x/);
  server.start();
  assert.deepEqual(await childrenOn(server), ['first']);
});

test('accept-loss refuses while the backup has the writes, and the restore that it offers keeps them', async (t) => {
  const store = join(temporaryDirectory('backup'), 'store');
  const server = new ServerProcess(await freePort(), { config: backupKeys(store) });
  t.after(() => server.kill());
  mkdirSync(store);
  writeFileSync(join(server.dataDirectory, 'initialize'), '');
  server.start();
  await create(server, '/stored');
  await writeAndStore(server);
  await server.stop();
  const accept = (...options: string[]) =>
    runMeerkat(['accept-loss', server.configPath, ...options]);
  const loseFiles = (names: RegExp): void => {
    for (const name of server.dataFiles())
      if (names.test(name)) rmSync(join(version2(server), name));
  };
  // The files have all that the backup has.
  loseFiles(/^chain/);
  assert.equal((await accept('--dry-run')).code, 0);

  loseFiles(/^(log\.|snapshot\.(?!0$))/);
  renameSync(store, `${store}-unmounted`);
  assert.match((await accept()).stderr, /may have the lost writes, and cannot be read/);
  assert.equal((await accept('--despite-backup', '--dry-run')).code, 0);
  renameSync(`${store}-unmounted`, store);
  const { code, stderr } = await accept();
  assert.deepEqual([code, existsSync(join(server.dataDirectory, 'accept-loss'))], [1, false]);
  const restore = /`[^`]*meerkat (restore [^`]+)`/.exec(stderr)?.[1] ?? assert.fail(stderr);
  const restored = await runMeerkat([...restore.split(' '), '--apply']);
  assert.equal(restored.code, 0, restored.stderr);
  server.start();
  assert.ok((await childrenOn(server)).includes('stored'));
});

test('accept-loss refuses a gap that the backup reaches into, also if the files end later', async (t) => {
  const store = join(temporaryDirectory('backup'), 'store');
  const server = new ServerProcess(await freePort(), { config: backupKeys(store) });
  t.after(() => server.kill());
  mkdirSync(store);
  writeFileSync(join(server.dataDirectory, 'initialize'), '');
  const copies = [];
  for (const path of ['/first', '/second', '/third']) {
    server.start();
    await create(server, path);
    await writeAndStore(server);
    await server.stop();
    copies.push(join(temporaryDirectory('backup'), 'store'));
    cpSync(store, copies.at(-1) ?? '', { recursive: true });
  }
  for (const name of server.dataFiles())
    if (/^snapshot\.(?!0$)/.test(name)) rmSync(join(version2(server), name));
  for (const log of logFiles(version2(server)))
    if (readFileSync(log).includes('/second')) rmSync(log);
  const acceptWith = (copy = '') => {
    rmSync(store, { recursive: true });
    cpSync(copy, store, { recursive: true });
    return runMeerkat(['accept-loss', server.configPath, '--dry-run']);
  };
  assert.match((await acceptWith(copies[1])).stderr, /may have writes.*A restore loses the writes/);
  assert.match((await acceptWith(copies[0])).stdout, /gives up these transactions/);
});

test('accept-loss says whether it has changed the decision, and whether the member took it', async (t) => {
  const { ensemble, one } = await threeMembers(t);
  for (const path of ['/first', '/second', '/third']) {
    if (path !== '/first') await ensemble.start();
    await create(one, path);
    await ensemble.kill();
  }
  const marker = join(one.dataDirectory, 'accept-loss');
  const loseLog = (): void => rmSync(logFiles(version2(one)).at(-1) ?? '');
  const isChanged = async (): Promise<unknown> =>
    JSON.parse((await runMeerkat(['accept-loss', one.configPath, '--json'])).stdout).changed;
  assert.deepEqual([await isChanged(), await isChanged()], [true, false]);
  loseLog();
  assert.equal(await isChanged(), true);
  assert.equal(JSON.parse(readFileSync(marker, 'utf8')).wasLeaderless, true);
  rmSync(marker);

  const earlier = one.log.length;
  one.start();
  await one.until('it waits', async () => one.log.includes('has no vote until', earlier));
  await one.pause();
  const command = runMeerkat(['accept-loss', one.configPath]);
  await one.until('the decision is pending', async () => existsSync(marker));
  loseLog();
  one.resume();
  const { code, stderr } = await command;
  assert.deepEqual([code, /has withdrawn the decision/.test(stderr)], [1, true], stderr);
});

test('a server that has lost its line dataLogDir names it, and serves when it is back', async (t) => {
  const dataLogDir = temporaryDirectory('logs');
  const server = new ServerProcess(await freePort(), { config: { dataLogDir } });
  t.after(() => server.kill());
  server.start();
  await create(server, '/kept');
  await server.stop();
  const { directory, port } = server;
  const without = new ServerProcess(port, { directory });
  t.after(() => without.kill());
  without.start();
  await without.ended();
  assert.ok(without.log.includes(`last written to dataLogDir=${dataLogDir},`), without.log);
  const mended = new ServerProcess(port, { directory, config: { dataLogDir } });
  t.after(() => mended.kill());
  mended.start();
  assert.deepEqual(await childrenOn(mended), ['kept']);
});

test('the files of a member start standalone only after the command in the message', async (t) => {
  const { ensemble, three } = await threeMembers(t);
  await create(three, '/kept');
  await ensemble.untilEqual();
  await ensemble.kill();
  const alone = new ServerProcess(await freePort(), { dataDirectory: three.dataDirectory });
  t.after(() => alone.kill());
  alone.start();
  await alone.ended();
  assert.equal(alone.ending, 3);
  const command = await untilAdvice(alone, /files of a member of an ensemble/);
  const doctor = await runMeerkat(['doctor', alone.configPath]);
  assert.match(doctor.stdout, /^critical +data files +These are the files of a member/m);
  assert.match((await runMeerkat(command)).stdout, /in spite of this: These are the files/);
  alone.start();
  assert.deepEqual(await childrenOn(alone), ['kept']);
  await alone.stop();
  await alone.restart();
  assert.deepEqual(await childrenOn(alone), ['kept']);
});

test('the newest snapshot and log of ZooKeeper start after the command in the message', async (t) => {
  const server = new ServerProcess(await freePort(), { config: { extendedTypesEnabled: 'true' } });
  t.after(() => server.kill());
  const golden = join(repositoryRoot, 'packages/engine/src/storage/testdata/java-3.8.0/rolled');
  for (const name of ['snapshot.38', 'log.3a'])
    cpSync(join(golden, 'version-2', name), join(version2(server), name));
  server.start();
  await server.ended();
  const command = await untilAdvice(server, /between 0x38 and 0x3a are missing/);
  const loss = /gives up these transactions: 0x39, and any after 0x3f\./;
  assert.match((await runMeerkat([...command, '--dry-run'])).stdout, loss);
  assert.match((await runMeerkat(command)).stdout, loss);
  server.start();
  assert.ok((await childrenOn(server)).includes('round-0'));
});

test('a server whose logs are deleted writes its tree again, by itself and at its stop', async (t) => {
  const server = new ServerProcess(await freePort(), {});
  t.after(() => server.kill());
  const removeLogs = (): void => {
    for (const path of logFiles(version2(server))) rmSync(path);
  };
  server.start();
  await create(server, '/first');
  removeLogs();
  await server.until('it has warned, and has another snapshot', async () => {
    const names = readdirSync(version2(server)).filter((name) => name.startsWith('snapshot.'));
    return names.length > 1 && server.log.includes('another program has deleted');
  });
  await create(server, '/second');
  removeLogs();
  await server.stop();
  server.start();
  assert.deepEqual(await childrenOn(server), ['first', 'second']);
});

test('a decision goes to the data beside its zoo.cfg, from any working directory', async () => {
  const folder = temporaryDirectory('members');
  const lines = `dataDir=data\nclientPort=${await freePort()}\ninitLimit=5\nsyncLimit=2\n`;
  for (const id of ['1', '2']) {
    mkdirSync(join(folder, id, 'data/version-2'), { recursive: true });
    writeFileSync(join(folder, id, 'data/myid'), id);
    writeFileSync(join(folder, id, 'zoo.cfg'), `${lines}server.1=a:1:2\nserver.2=b:1:2\n`);
  }
  const args = ['member', 'discard-data', '../2/zoo.cfg'];
  const cwd = join(folder, '1');
  const isDecided = (id: string) => existsSync(join(folder, id, 'data/discard-data'));
  const dryRun = await runMeerkat([...args, '--dry-run'], { cwd });
  assert.match(dryRun.stdout, /server 2 sets its files aside.*\nDry run: nothing was changed/);
  assert.equal(isDecided('2'), false);
  const { stdout } = await runMeerkat(args, { cwd });
  assert.match(stdout, /^At its next start, server 2 sets its files aside/);
  assert.deepEqual(['1', '2'].map(isDecided), [false, true]);
});
