import assert from 'node:assert/strict';
import type { ZooKeeper } from '@meerkat/client';
import {
  type ServiceInstance,
  ServiceProvider,
  ServiceRegistration,
  uriOf,
} from '@meerkat/client/recipes';
import type { Partner } from '../partner.ts';

/** Waits until a provider has exactly the instances with these ids. */
export async function untilKnown(
  provider: ServiceProvider,
  ...ids: string[]
): Promise<ServiceInstance[]> {
  const signal = AbortSignal.timeout(20_000);
  for await (const instances of provider.cache.changes({ signal })) {
    if (instances.map(({ id }) => id).join() === ids.join()) return instances;
  }
  assert.fail(`the instances did not come to be ${ids.join()}`);
}

/**
 * Checks that programs/CuratorDiscovery.java finds our instances, and that we find its own. Both
 * clients must be connected to the same server.
 */
export async function shareServices(zk: ZooKeeper, curator: Partner): Promise<void> {
  const plain = { name: 'web', id: 'a', address: 'ours.example', port: 1 };
  const first = await ServiceRegistration.start(zk, '/services', plain);
  const metadata = { version: '3', nested: { tags: ['x', 1, true, null] } };
  const told = { weight: 2.5, zone: 'eu', metadata, uriSpec: '{scheme}://{address}/{id}' };
  const full = { ...plain, id: 'b', ...told, sslPort: 443, type: 'static' } as const;
  const second = await ServiceRegistration.start(zk, '/services', full);
  assert.equal(await curator.ask('names'), 'web');
  assert.equal(
    await curator.ask('instances', 'web'),
    'a ours.example 1 DYNAMIC null; ' +
      'b ours.example 1 STATIC {weight=2.5, zone=eu, version=3, nested={tags=[x, 1, true, null]}}',
  );
  assert.equal(await curator.ask('uri', 'web', 'b'), 'https://ours.example/b');
  const picked = [await curator.ask('pick', 'web'), await curator.ask('pick', 'web')];
  assert.deepEqual(picked.sort(), ['a', 'b']);
  for (let errors = 0; errors < 2; errors++) await curator.ask('fail', 'web', 'a');
  assert.equal(await curator.ask('pick', 'web'), 'b');

  await curator.ask('register', 'web', 'c', 7, 'weight=4', 'zone=us', 'rack=r1');
  await curator.ask('register', 'web', 'd', 8);
  const provider = await ServiceProvider.start(zk, '/services', 'web', { zone: 'us' });
  const known = await untilKnown(provider, 'a', 'b', 'c', 'd');
  const [c, d] = known.slice(2);
  assert.ok(c !== undefined && d !== undefined);
  assert.deepEqual([c.weight, c.zone, c.metadata], [4, 'us', { rack: 'r1' }]);
  assert.deepEqual([d.weight, d.zone, d.metadata, d.payload], [1, null, {}, null]);
  assert.equal(uriOf(d), 'http://theirs.example:8/d');
  assert.equal(provider.pick()?.id, 'c');
  await curator.ask('unregister', 'c');
  await untilKnown(provider, 'a', 'b', 'd');
  await first.close();
  await second.close();
  await untilKnown(provider, 'd');
  while ((await curator.ask('pick', 'web')) !== 'd') await zk.sync('/services');
  await provider.close();
}
