import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Cluster } from '@meerkat/api';
import { adminKeys } from '../support/admin/admin-servers.ts';
import { withClient } from '../support/clients.ts';
import { Ensemble } from '../support/ensemble.ts';
import { logFiles } from '../support/log-files.ts';
import { runMeerkat } from '../support/meerkat.ts';
import { freePort } from '../support/ports.ts';
import { type Config, ServerProcess } from '../support/server-process.ts';

/*
 * `acceptLossAutomatically` ends the waits that three of ZooKeeper's own tests run into.
 * ../loss-acceptor.test.ts has the rules.
 */

const withKey: Config = { acceptLossAutomatically: 'true' };

function threeMembers(t: TestContext, ofSecond: Config = {}): Promise<Ensemble> {
  return Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    config: withKey,
    memberOptions: (id) => ({ config: id === 2 ? ofSecond : {} }),
  });
}

async function create(server: ServerProcess, path: string): Promise<void> {
  await server.untilServing();
  await withClient(server, (zk) => zk.create(path));
}

async function childrenOn(server: ServerProcess): Promise<string[]> {
  await server.untilServing();
  const names = await withClient(server, (zk) => zk.getChildren('/'));
  return names.filter((name) => name !== 'zookeeper').sort();
}

function untilLogged(server: ServerProcess, pattern: RegExp): Promise<boolean> {
  return server.until(`logs ${pattern}`, async () => pattern.test(server.log));
}

test('a voter starts for the first time beside a suspended one; status and the doctor warn', async (t) => {
  const adminPort = await freePort();
  const ensemble = await threeMembers(t, adminKeys(adminPort));
  const [one, two, three] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
  for (const member of [one, two]) member.start();
  await create(two, '/kept');
  await two.stop();
  await one.pause();
  for (const member of [two, three]) member.start();
  assert.deepEqual(await childrenOn(three), ['kept']);
  await untilLogged(two, /server 2 accepts a loss.*given up absent=\[1\] withoutData=\[3\]/);
  one.resume();
  assert.deepEqual(await childrenOn(one), ['kept']);

  await ensemble.untilHealthy();
  const status = ['status', '--url', `http://127.0.0.1:${adminPort}`];
  const [text, json, doctor] = await Promise.all([
    runMeerkat(status),
    runMeerkat([...status, '--json']),
    runMeerkat(['doctor', two.configPath]),
  ]);
  const names = /acceptLossAutomatically is set on server\.1, server\.2 and server\.3/;
  assert.match(text.stdout.replace(/\s+/g, ' '), names);
  const { members, health, limits } = JSON.parse(json.stdout) as Cluster;
  assert.deepEqual(
    members.map(({ acceptsLoss }) => acceptsLoss),
    [true, true, true],
  );
  // A busy or full machine can cause other warnings.
  assert.equal(
    json.code === 0,
    [health, ...limits].every(({ level }) => level === 'ok'),
  );
  assert.equal(health.level === 'ok', health.state === 'healthy');
  assert.match(doctor.stdout, /^warning +configuration +acceptLossAutomatically is set on/m);
});

test('members whose logs were all deleted go on, and keep later writes', async (t) => {
  const ensemble = await threeMembers(t);
  await ensemble.start();
  await create(ensemble.member(1), '/given-up');
  await ensemble.untilEqual();
  await ensemble.kill();
  for (const { dataDirectory } of ensemble.members) {
    for (const path of logFiles(join(dataDirectory, 'version-2'))) rmSync(path);
  }
  await ensemble.start();
  await untilLogged(await ensemble.leader(), /accepts a loss.*damage="The log \S+ is missing/);
  await create(ensemble.member(1), '/later');
  await ensemble.kill();
  await ensemble.start();
  assert.ok((await childrenOn(ensemble.member(2))).includes('later'));
});

test('voters restart on new folders, with a new voter in the place of one that is gone', async (t) => {
  const ensemble = await threeMembers(t);
  const [one, two] = [ensemble.member(1), ensemble.member(2)];
  await ensemble.start();
  await create(one, '/kept');
  await ensemble.member(3).stop();
  const config = {
    ...withKey,
    'server.1': one.memberAddress,
    'server.2': two.memberAddress,
    'server.4': `127.0.0.1:${await freePort()}:${await freePort()}`,
  };
  for (const id of [4, 1, 2]) {
    if (id !== 4) await ensemble.member(id).stop();
    const member = new ServerProcess(await freePort(), { id, config, target: 'meerkat' });
    t.after(() => member.kill());
    member.start();
    assert.deepEqual(await childrenOn(member), ['kept']);
  }
  assert.match(two.log, /server 2 accepts a loss.*absent=\[3\] withoutData=\[1\]/);
});
