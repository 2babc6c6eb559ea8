import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, parentOf, znodeName } from '@meerkat/protocol';
import { readAcl } from '../base/acl.ts';
import { NoNodeError } from '../base/errors.ts';
import type { ZooKeeper } from '../client/zookeeper.ts';
import type { ChildCursor, ChildrenPage } from '../operations/children.ts';
import type { WalkOptions } from '../requests/call-options.ts';
import { serverAndClient, serverAndTwoClients } from '../testing/memory-server.ts';
import { type WalkSource, walkTree } from './walk.ts';

async function walked(zk: ZooKeeper, root: string, options?: WalkOptions) {
  const znodes = [];
  for await (const znode of zk.walk(root, options)) znodes.push(znode);
  return znodes;
}

/** Creates children of 1,000 characters, `perTransaction` at a time, and returns their names. */
async function createWide(zk: ZooKeeper, count: number, perTransaction: number) {
  await zk.create('/wide');
  const names = Array.from({ length: count }, (_, at) => String(at).padEnd(1000, 'x'));
  for (let at = 0; at < count; at += perTransaction) {
    const some = names.slice(at, at + perTransaction);
    await zk.multi(some.map((name) => ({ op: 'create', path: `/wide/${name}` })));
  }
  return names;
}

test('walk() yields parents first and siblings sorted, with data and ACLs if asked', async () => {
  const [server, zk] = await serverAndClient();
  for (const path of ['/t', '/t/b', '/t/a-', '/t/a', '/t/a/z'])
    await server.run(zk.create(path, path));
  await server.run(zk.setAcl('/t/b', readAcl));
  const znodes = await server.run(walked(zk, '/t', { withData: true, withAcl: true }));
  assert.deepEqual(
    znodes.map(({ path, depth, data }) => [
      path,
      depth,
      new TextDecoder().decode(data ?? undefined),
    ]),
    ['/t', '/t/a', '/t/a/z', '/t/a-', '/t/b'].map((path) => [
      path,
      path.split('/').length - 2,
      path,
    ]),
  );
  assert.deepEqual(znodes.at(-1)?.acl, readAcl);
  const shallow = await server.run(walked(zk, '/t', { depthMax: 1 }));
  assert.deepEqual([shallow.length, shallow[1]?.data], [4, undefined]);
  await assert.rejects(server.run(walked(zk, '/none')), NoNodeError);
});

test('walk() names an unreadable znode, and does not enter it', async () => {
  const [server, zk] = await serverAndClient();
  for (const path of ['/t', '/t/closed', '/t/closed/in', '/t/open'])
    await server.run(zk.create(path));
  await server.run(zk.setAcl('/t/closed', [{ scheme: 'ip', id: '192.0.2.1', perms: 31 }]));
  const znodes = await server.run(walked(zk, '/t'));
  assert.deepEqual(
    znodes.map(({ path, stat }) => [path, stat === null]),
    [
      ['/t', false],
      ['/t/closed', true],
      ['/t/open', false],
    ],
  );
});

test('walk() does not list the level that it hides', async () => {
  const [server, zk] = await serverAndClient();
  for (const path of ['/t', '/t/a', '/t/a/b']) await server.run(zk.create(path));
  await server.run(walked(zk, '/t', { depthMax: 1 }));
  assert.equal(server.handled.get(OpCode.getChildren2), 1);
});

test('walk() gives no value the ACL that its znode had before', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  await server.run(zk.create('/t', 'public'));
  const getData = zk.getData.bind(zk);
  zk.getData = async (path) => {
    zk.getData = getData;
    await other.setData('/t', 'secret');
    await other.setAcl('/t', readAcl);
    return getData(path);
  };
  const [znode] = await server.run(walked(zk, '/t', { withData: true, withAcl: true }));
  assert.deepEqual(znode?.acl, readAcl);
});

for (const perTransaction of [1, 50]) {
  test(`pages have each lasting child once, if ${perTransaction} share a transaction and others are replaced`, async () => {
    const [server, zk] = await serverAndClient();
    const names = await server.run(createWide(zk, 700, perTransaction));
    const listed: string[] = [];
    let [after, pages]: [ChildCursor | null, number] = [null, 0];
    do {
      const page: ChildrenPage = await server.run(zk.getChildrenPage('/wide', after));
      listed.push(...page.children);
      after = page.next;
      // The cursor names this child.
      const last = `/wide/${listed.at(-1)}`;
      if (pages++ % 2 === 0) await server.run(zk.delete(last).then(() => zk.create(last)));
    } while (after !== null);
    assert.ok(pages > 3, `${pages} pages`);
    assert.deepEqual(listed, names);
  });
}

test('a walk has the order of a recursion, whatever its batches and runs are', async () => {
  const paths = ['/r'];
  for (let at = 1; at < 5000; at++)
    paths.push(`${paths[at % 7 < 3 ? 0 : (at * 7919) % Math.ceil(at / 2)]}/${1e6 + at}`);
  const children = new Map<string, string[]>(paths.map((path) => [path, []]));
  for (const path of paths.slice(1)) children.get(parentOf(path))?.push(znodeName(path));
  const namesOf = (path: string): string[] => children.get(path) ?? [];
  const source: WalkSource<{ childCount: number }> = {
    read: async (some) => some.slice(0, 77).map((path) => ({ childCount: namesOf(path).length })),
    async children(path, after) {
      const [start, all] = [after?.afterCzxid ?? 0, namesOf(path)];
      const next =
        start + 300 < all.length ? { name: '', afterCzxid: start + 300, endCzxid: 0 } : null;
      return { children: all.slice(start, start + 300), next };
    },
  };
  const recursion = (path: string): string[] => [
    path,
    ...namesOf(path).flatMap((name) => recursion(`${path}/${name}`)),
  ];
  for (const namesBytesMax of [1, undefined]) {
    const visited: string[] = [];
    for await (const visits of walkTree(source, '/r', { namesBytesMax }))
      visited.push(...visits.map(({ path }) => path));
    assert.deepEqual(visited, recursion('/r'));
  }
});
