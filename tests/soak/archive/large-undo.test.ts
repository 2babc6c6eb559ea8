import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ZooKeeper } from '@meerkat/client';
import { paste, printed } from '../../support/archive/pasted-commands.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';

const parents = 500;
const childrenOfEach = 1000;
const timeoutMs = 600_000;

test('a deleteall of 500,000 znodes on the secure ensemble is undone by the command that it prints', async (t) => {
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start();
  const zk = await ensemble.connect('orders', 1);
  await zk.create('/orders', 'the root');
  for (let parent = 0; parent < parents; parent++) {
    const path = await zk.create(`/orders/day-${parent}`);
    const create = (_: unknown, at: number) => zk.create(`${path}/order-${at}`, `${parent} ${at}`);
    await Promise.all(Array.from({ length: childrenOfEach }, create));
  }
  const before = await contentOf(zk);
  assert.equal(before.znodes, 1 + parents * (1 + childrenOfEach));

  const file = join(ensemble.user('admin'), 'client.properties');
  const { stderr } = await runMeerkatOk(
    ['shell', '--client-configuration', file, '--bare', 'deleteall', '/orders'],
    { cwd: ensemble.folder, timeoutMs },
  );
  await zk.sync('/');
  assert.equal(await zk.exists('/orders'), null);

  await paste(`${printed(stderr, /To undo this: (.*)/)} --apply`, ensemble.folder, {}, timeoutMs);
  assert.deepEqual(await contentOf(await ensemble.connect('orders', 3)), before);
  assert.deepEqual(await contentOf(zk), before, 'the session of the application has survived');
});

/** The number of znodes at /orders, and a hash of their paths, values and ACLs. */
async function contentOf(zk: ZooKeeper): Promise<{ znodes: number; hash: string }> {
  await zk.sync('/');
  const hash = createHash('sha256');
  let znodes = 0;
  for await (const { path, data, acl } of zk.walk('/orders', { withData: true, withAcl: true })) {
    hash.update(JSON.stringify([path, data?.toString(), acl]));
    znodes++;
  }
  return { znodes, hash: hash.digest('hex') };
}
