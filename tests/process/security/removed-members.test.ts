import assert from 'node:assert/strict';
import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect } from '@meerkat/client';
import {
  admitsObserver,
  allDoors,
  dial,
  keysOfMachine,
  openDoors,
} from '../../support/security/doors.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

/* Each test takes the keys of one machine or user away. */

const ensemble = new InitEnsemble();

before(() => ensemble.start());
after(() => ensemble.close());

async function stop(id: number): Promise<void> {
  await ensemble.members.get(id)?.close();
  ensemble.members.delete(id);
}

async function assertLockedOut({ tools, member }: ReturnType<typeof keysOfMachine>): Promise<void> {
  for (const id of ensemble.members.keys()) {
    await until(
      `member ${id} to refuse the tools`,
      async () => (await openDoors(ensemble, id, tools)).length === 0,
    );
  }
  assert.equal(await admitsObserver(ensemble, member), false);
}

test('a removed user gets no answer at any door, and its event stream ends', async () => {
  const keys = ensemble.tlsOf('orders');
  assert.deepEqual(await openDoors(ensemble, 1, keys), allDoors);
  const stream = await dial(ensemble.adminPort(1), keys);
  let text = '';
  stream.on('data', (bytes: Buffer) => (text += bytes.toString()));
  stream.write('GET /api/v1/events HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n');
  await until('the stream to begin', () => text.includes('text/event-stream'));
  await ensemble.run('user', 'remove', 'orders');
  await until('the stream to end', () => stream.destroyed);
  assert.deepEqual(await openDoors(ensemble, 1, keys), []);
});

test('a new machine with the old host and id joins, and the keys of the old one open nothing', async () => {
  const old = keysOfMachine(ensemble.machine(2));
  await stop(2);
  const [authority, safe] = [join(ensemble.folder, 'authority'), `${ensemble.folder}-authority`];
  renameSync(authority, safe);
  await until('a leader', () => admitsObserver(ensemble, old.member));
  const refused = ensemble.begin('member', 'replace', '2');
  assert.equal(await refused.exitCode, 1);
  assert.match(refused.output, /Copy the directory back/);
  renameSync(safe, authority);
  const interrupted = ensemble.begin('member', 'replace', '2');
  await interrupted.printed(/Waiting until member 2 has caught up/);
  await interrupted.close();
  rmSync(ensemble.machine(2), { recursive: true });
  cpSync(join(ensemble.folder, 'zk2'), ensemble.machine(2), { recursive: true });
  const continued = ensemble.begin('member', 'replace', '2');
  await continued.printed(/Waiting until member 2 has caught up/);
  await ensemble.restart(2);
  assert.equal(await continued.exitCode, 0, continued.output);
  await assertLockedOut(old);
  assert.doesNotMatch(readFileSync(join(ensemble.folder, 'ensemble.json'), 'utf8'), /awaited/);
});

test('a removed member loses its connections, and all keys that it has had', async () => {
  const first = keysOfMachine(ensemble.machine(3));
  await ensemble.run('certificates', 'renew');
  const renewed = keysOfMachine(join(ensemble.folder, 'zk3'));
  assert.deepEqual(await openDoors(ensemble, 1, first.tools), allDoors);
  assert.equal(await admitsObserver(ensemble, renewed.member), true);
  const zk = await connect(ensemble.address(1), { tls: first.tools });
  const output = await ensemble.run('member', 'remove', '3');
  assert.doesNotMatch(output, /Warning/);
  await until('the connection to close', () => zk.state.status !== 'connected');
  await zk.close();
  await stop(3);
  await assertLockedOut(first);
  await assertLockedOut(renewed);
  for (const id of [1, 2]) await stop(id);
  await Promise.all([1, 2].map((id) => ensemble.restart(id)));
  await assertLockedOut(first);
  const election = await dial(ensemble.ports[0]?.[2] ?? 0, first.member);
  await until('the election port to close', () => election.destroyed);
  await ensemble.members
    .get(1)
    ?.printed(/to the election port: a rule blocks its certificate as member:3-/);
});

test('the other members and the operator keep their rights', async () => {
  const { tools, member } = keysOfMachine(ensemble.machine(2));
  for (const keys of [tools, ensemble.tlsOf('admin')])
    assert.deepEqual(await openDoors(ensemble, 1, keys), allDoors);
  assert.equal(await admitsObserver(ensemble, member), true);
  assert.doesNotMatch(await ensemble.run('status'), /removed member/);
});

test('the folder blocks a member again if the data has lost the rule', async () => {
  const admin = await ensemble.connect('admin', 1);
  await admin.setData('/zookeeper/rules/table', '{"format":1,"rules":[]}');
  const status = ensemble.begin('status');
  assert.equal(await status.exitCode, 1);
  assert.match(status.output, /A removed member may still have access.*meerkat folder update/s);
  await ensemble.run('folder', 'update');
  await assertLockedOut(keysOfMachine(ensemble.machine(3)));
});
