import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { creatorAllAcl, NoAuthError } from '@meerkat/client';
import { buildRelease } from '../../support/releases.ts';
import type { Command } from '../../support/running-program.ts';
import {
  admitsObserver,
  allDoors,
  keysOfMachine,
  openDoors,
} from '../../support/security/doors.ts';
import { InitEnsemble, memberIds } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

/* An ensemble that `meerkat init` of the newest release has made. */

const ensemble = new InitEnsemble();
let release: Command;

before(async () => {
  release = await buildRelease();
  await ensemble.start('', release);
  await ensemble.runWith(release, 'user', 'add', 'billing=/billing', 'reports');
});
after(() => ensemble.close());

test('the users stay apart after the upgrade', async () => {
  for (const id of memberIds) await ensemble.restart(id);
  const [orders, billing, reports] = [
    await ensemble.connect('orders', 1),
    await ensemble.connect('billing', 1),
    await ensemble.connect('reports', 2),
  ];
  await orders.create('/orders', 'settings', { acl: creatorAllAcl });
  await billing.create('/billing/key', 'secret');
  await assert.rejects(reports.delete('/orders'), NoAuthError);
  await assert.rejects(reports.getData('/billing/key'), NoAuthError);
  for (const zk of [orders, billing, reports]) await zk.close();
});

test('member remove locks the certificates of the member out at once', async () => {
  const { tools, member } = keysOfMachine(ensemble.machine(3));
  await ensemble.run('member', 'remove', '3');
  await ensemble.members.get(3)?.close();
  ensemble.members.delete(3);
  assert.equal(await admitsObserver(ensemble, member), false);
  for (const id of [1, 2])
    await until('the refusal', async () => (await openDoors(ensemble, id, tools)).length === 0);
  assert.doesNotMatch(await ensemble.run('status'), /removed member/);
});

test('a member of that release enforces the rules of the present code', async () => {
  await ensemble.restart(2, release);
  const billing = await ensemble.connect('billing', 2);
  await billing.setData('/billing/key', 'other');
  await assert.rejects(billing.create('/outside'), NoAuthError);
  assert.deepEqual(
    await openDoors(ensemble, 2, keysOfMachine(ensemble.machine(2)).tools),
    allDoors,
  );
  await ensemble.runWith(release, 'user', 'add', 'stock=/stock');
  const rules = await ensemble.run('rules');
  assert.match(rules, /member:3/);
  assert.doesNotMatch(rules, /invalid|not enforce/);
});
