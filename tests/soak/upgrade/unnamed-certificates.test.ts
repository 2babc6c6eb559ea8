import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { creatorAllAcl, NoAuthError } from '@meerkat/client';
import {
  admitsObserver,
  allDoors,
  keysOfMachine,
  openDoors,
} from '../../support/security/doors.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import { openFiles } from '../../support/stored-data.ts';
import { unpackRelease } from '../../support/stored-releases.ts';
import { until } from '../../support/until.ts';

/*
 * The present code runs a stored folder of `meerkat init` of 0.7.0. Its certificates do not name
 * their owner. It has the user `billing`, and the user `orders`, which is confined to `/orders`.
 */

const ensemble = new InitEnsemble();

before(async () => {
  await ensemble.startFrom(await openFiles(join(unpackRelease('0.7.0'), 'record/older')));
  await ensemble.run('user', 'add', 'reports');
});
after(() => ensemble.close());

test('the upgrade alone keeps the users apart', async () => {
  const [billing, orders, reports] = [
    await ensemble.connect('billing', 1),
    await ensemble.connect('orders', 1),
    await ensemble.connect('reports', 2),
  ];
  await billing.create('/billing', 'settings', { acl: creatorAllAcl });
  await orders.create('/orders/key', 'secret');
  await assert.rejects(reports.delete('/billing'), NoAuthError);
  await assert.rejects(reports.getData('/orders/key'), NoAuthError);
  for (const zk of [billing, orders, reports]) await zk.close();
});

test('the steps that member remove names lock the old certificates of the member out', async () => {
  const { tools, member } = keysOfMachine(ensemble.machine(3));
  const output = await ensemble.run('member', 'remove', '3');
  await ensemble.members.get(3)?.close();
  ensemble.members.delete(3);
  assert.equal(await admitsObserver(ensemble, member), false);
  assert.match(output, /certificates renew.*set each machine up.*folder update/);
  const status = ensemble.begin('status');
  assert.equal(await status.exitCode, 1);
  assert.match(status.output, /A removed member may still have access/);
  await ensemble.run('certificates', 'renew');
  assert.match(await ensemble.run('folder', 'update'), /may still be a superuser/);
  assert.deepEqual(
    await openDoors(ensemble, 1, keysOfMachine(ensemble.machine(1)).tools),
    allDoors,
  );
  for (const id of [1, 2]) ensemble.deliver(id);
  await until('the members to load their files', async () =>
    /^Blocked the superuser's/m.test(await ensemble.run('folder', 'update')),
  );
  for (const id of [1, 2]) {
    await until('the refusal', async () => (await openDoors(ensemble, id, tools)).length === 0);
    assert.deepEqual(
      await openDoors(ensemble, id, keysOfMachine(ensemble.machine(id)).tools),
      allDoors,
    );
  }
  assert.doesNotMatch(await ensemble.run('status'), /removed member/);
});
