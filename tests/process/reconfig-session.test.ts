import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { runMeerkatOk } from '../support/meerkat.ts';

test("the shell closes its session after a reconfig that changes its own member's role", async (t) => {
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat'],
    observers: ['meerkat'],
    hasClientAddresses: true,
    config: { reconfigEnabled: 'true', skipACL: 'yes' },
  });
  await ensemble.start();
  const member = ensemble.member(3);
  const shell = (...words: string[]) =>
    runMeerkatOk(['shell', '-server', member.connectString, ...words]);
  const line = /^server\.3=.*$/m.exec((await shell('config')).stdout)?.[0];
  assert.ok(line !== undefined);
  for (const role of ['participant', 'observer']) {
    await shell('reconfig', '-add', line.replace('observer', role));
    await member.untilMode(role === 'observer' ? 'observer' : 'follower');
    const leader = await ensemble.leader();
    assert.equal(await leader.monitored('zk_global_sessions'), 0, `as ${role}`);
  }
});

test('the shell closes its session after it has removed the only member that it knows', async (t) => {
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    hasClientAddresses: true,
    config: { reconfigEnabled: 'true', skipACL: 'yes' },
  });
  await ensemble.start();
  const { id, connectString } = await ensemble.leader();
  await runMeerkatOk(['shell', '-server', connectString, 'reconfig', '-remove', `${id}`]);
  const leader = await ensemble.leader();
  assert.notEqual(leader.id, id);
  assert.equal(await leader.monitored('zk_global_sessions'), 0);
});

test('a member starts with its own removal, and stays removed', async (t) => {
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    hasClientAddresses: true,
    config: { reconfigEnabled: 'true', skipACL: 'yes' },
  });
  await ensemble.start();
  const removed = await ensemble.leader();
  const server = ['-server', removed.connectString];
  await runMeerkatOk(['shell', ...server, 'reconfig', '-remove', `${removed.id}`]);
  await ensemble.kill();
  await ensemble.start();
  assert.equal(await removed.mode(), 'follower');
  const { stdout } = await runMeerkatOk(['shell', ...server, 'config']);
  assert.equal(stdout.match(/^server\./gm)?.length, 2);
});
