import assert from 'node:assert/strict';
import { test } from 'node:test';
import { childPath } from '@meerkat/protocol';
import { type Acl, openAcl, readAcl, ZooKeeper } from './index.ts';
import * as recipes from './recipes/index.ts';
import { fakeClient } from './testing/fake-client.ts';
import { type MemoryServer, serverAndClient } from './testing/memory-server.ts';
import { classes, functions, results } from './testing/surfaces.ts';

type Method = (...parameters: readonly unknown[]) => unknown;

const defaultAcl: Acl = [...openAcl, { scheme: 'ip', id: '10.0.0.1', perms: 1 }];

function descendants(server: MemoryServer, path: string): string[] {
  const children = server.children(path).map((name) => childPath(path, name));
  return children.flatMap((child) => [child, ...descendants(server, child)]);
}

test('every call and recipe creates its znodes and their parents with defaultAcl', async () => {
  const [server, reader] = await serverAndClient();
  const clients = [reader];
  const context = async () => {
    const zk = await server.client({ defaultAcl });
    return { zk, server, own: `/own-${clients.push(zk)}/below` };
  };
  const run = (owner: unknown, name: string, parameters: readonly unknown[]): void => {
    const call = async () => (owner as Record<string, Method>)[name]?.(...parameters);
    call().catch(() => {});
  };
  for (const [name, { make, calls }] of Object.entries({ ...classes, ...results })) {
    for (const [key, parameters] of Object.entries(calls)) {
      if (key === 'setAcl') continue;
      const each = await context();
      const isStatic = key.startsWith('static ');
      const making = async () =>
        isStatic ? (recipes as Record<string, unknown>)[name] : make?.(each);
      const method = key.replace(/^static | \(.*/g, '');
      making().then(
        (owner) => run(owner, method, parameters(each)),
        () => {},
      );
    }
  }
  for (const name of ['createParents', 'createProtected'])
    run(recipes, name, functions[name]?.(await context()) ?? []);
  await server.pass(0);
  const paths = descendants(server, '/');
  assert.ok(paths.length > 100, `only ${paths.length} znodes were created`);
  for (const path of paths) assert.deepEqual((await reader.getAcl(path)).acl, defaultAcl, path);
  await server.run(Promise.all(clients.map((zk) => zk.close())));
});

test('an own acl prevails over defaultAcl, and without both a znode is open', async () => {
  const [server, zk] = await serverAndClient({ defaultAcl });
  await zk.create('/own', '', { acl: readAcl });
  await zk.multi([
    { op: 'create', path: '/first', acl: readAcl },
    { op: 'create', path: '/second' },
  ]);
  await new recipes.Barrier(zk, '/recipe/barrier', { acl: openAcl }).set();
  await (await server.client()).create('/open');
  const paths = ['/own', '/first', '/second', '/recipe', '/recipe/barrier', '/open'];
  assert.deepEqual(await Promise.all(paths.map(async (path) => (await zk.getAcl(path)).acl)), [
    readAcl,
    readAcl,
    defaultAcl,
    openAcl,
    openAcl,
    openAcl,
  ]);
});

test('a missing chroot is created with defaultAcl', async () => {
  const [server, reader] = await serverAndClient();
  const zk = new ZooKeeper('one:1/a/b', { createChroot: true, defaultAcl }, server.ports());
  await server.run(zk.connected());
  for (const path of ['/a', '/a/b']) assert.deepEqual((await reader.getAcl(path)).acl, defaultAcl);
});

test('an invalid defaultAcl is refused without showing a hash', () => {
  const id = 'ann:FS0Rg5nBLtcmBLOGUdE7hTGWvfY=';
  for (const invalid of [[], null, 'open', [{ scheme: 'digest', id, perms: 'r' }]]) {
    assert.throws(() => fakeClient({ defaultAcl: invalid as unknown as Acl }), {
      name: 'BadArgumentsError',
      message: /^Cannot connect: defaultAcl is (?!.*FS0R).*, expected /,
    });
  }
});
