import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, JuteReader, JuteWriter, readStat, utf8 } from '@meerkat/protocol';
import { worldAcl } from './testing/model-tree.ts';
import {
  applyTo,
  defaultOptions,
  digestOf,
  loadSnapshot,
  snapshotOf,
} from './testing/tree-testing.ts';
import { noNode, rootNode, Tree, TreeLoadError } from './tree.ts';
import { EphemeralOwnerError } from './znodes/ephemeral-type.ts';

const sessionHi = 0x100000a;
const sessionLo = 0x1b0610000 | 0;

interface Creation {
  readonly data?: Uint8Array | null;
  readonly ownerHi?: number;
  readonly ownerLo?: number;
  readonly parentCVersion?: number;
  readonly time?: number;
}

function create(tree: Tree, path: string, zxid: number, creation: Creation = {}): ErrorCode {
  const { data = null, ownerHi = 0, ownerLo = 0, parentCVersion = -1, time = zxid } = creation;
  return applyTo(
    tree,
    { type: 'create', path, data, acl: worldAcl, ownerHi, ownerLo, parentCVersion },
    zxid,
    time,
  );
}

test('a new server has 5 znodes and the digest of Java', () => {
  const tree = new Tree(defaultOptions);
  assert.equal(tree.znodes.count, 5);
  assert.equal(digestOf(tree), 0x51c6d660n);
  assert.equal(tree.approximateDataBytes, 44);
  assert.equal(tree.znodes.pathOf(rootNode), '/');
  assert.equal(tree.znodes.find(utf8('/'), 0, 1), rootNode);
  assert.equal(tree.znodes.allChildrenCount(rootNode), 3);
  const config = tree.znodes.findString('/zookeeper/config');
  assert.deepEqual(tree.acls.get(tree.znodes.aclId(config)), [
    { perms: 1, id: { scheme: 'world', id: 'anyone' } },
  ]);
  assert.equal(tree.znodes.aversion(config), -1);
  assert.deepEqual(tree.znodes.copyData(config), new Uint8Array(0));
});

test('a creation changes only cversion and pzxid of the parent', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/p', 10);
  create(tree, '/p/a', 11, { parentCVersion: 1 });
  create(tree, '/p/b', 12, { parentCVersion: 5 });
  const parent = tree.znodes.findString('/p');
  assert.deepEqual([tree.znodes.createCounter(parent), tree.znodes.pzxid(parent)], [5, 12]);
  create(tree, '/p/c', 13, { parentCVersion: 5 });
  assert.deepEqual([tree.znodes.createCounter(parent), tree.znodes.pzxid(parent)], [5, 12]);
  create(tree, '/p/d', 14, { parentCVersion: -1 });
  assert.deepEqual([tree.znodes.createCounter(parent), tree.znodes.pzxid(parent)], [6, 14]);
  assert.deepEqual([tree.znodes.mzxid(parent), tree.znodes.mtime(parent)], [10, 10]);
  const stat = new JuteWriter();
  tree.encoder.writeStat(stat, parent);
  assert.equal(readStat(new JuteReader(stat.toBytes())).cversion, 2 * 6 - 4);
});

test('a replayed creation updates the ACL and the parent', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/p', 10);
  create(tree, '/p/a', 11, { data: utf8('new') });
  const acl = [{ perms: 1, id: { scheme: 'ip', id: '::1' } }];
  const replayed = {
    type: 'create' as const,
    path: '/p/a',
    data: utf8('old'),
    acl,
    ownerHi: 0,
    ownerLo: 0,
    parentCVersion: 4,
  };
  assert.equal(applyTo(tree, replayed, 20, 20), ErrorCode.nodeExists);
  const node = tree.znodes.findString('/p/a');
  assert.deepEqual(tree.acls.get(tree.znodes.aclId(node)), acl);
  assert.deepEqual(tree.znodes.copyData(node), utf8('new'));
  const parent = tree.znodes.findString('/p');
  assert.deepEqual([tree.znodes.createCounter(parent), tree.znodes.pzxid(parent)], [4, 20]);
});

test('a replayed deletion of a missing znode updates pzxid', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/p', 10);
  assert.equal(applyTo(tree, { type: 'delete', path: '/p/x' }, 15, 0), ErrorCode.noNode);
  assert.equal(tree.znodes.pzxid(tree.znodes.findString('/p')), 15);
  assert.equal(applyTo(tree, { type: 'delete', path: '/p/x' }, 12, 0), ErrorCode.noNode);
  assert.equal(tree.znodes.pzxid(tree.znodes.findString('/p')), 15);
  assert.equal(applyTo(tree, { type: 'delete', path: '/q/x' }, 16, 0), ErrorCode.noNode);
});

test('a replayed deletion also removes children that were created later', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/a', 10);
  create(tree, '/a/b', 11);
  create(tree, '/a/b/c', 12, { ownerHi: sessionHi, ownerLo: sessionLo });
  assert.equal(applyTo(tree, { type: 'delete', path: '/a' }, 13, 0), ErrorCode.ok);
  assert.equal(tree.znodes.count, 5);
  assert.equal(tree.ephemerals.count, 0);
  assert.equal(tree.znodes.findString('/a/b/c'), noNode);
});

test('invalid input for a znode is an error, not a failed assertion', () => {
  const tree = new Tree(defaultOptions);
  assert.equal(create(tree, 'a', 1), ErrorCode.badArguments);
  assert.equal(create(tree, '', 1), ErrorCode.badArguments);
  assert.equal(create(tree, '/', 1), ErrorCode.nodeExists);
  assert.equal(create(tree, '/a/b', 1), ErrorCode.noNode);
  assert.equal(applyTo(tree, { type: 'delete', path: '/' }, 1, 0), ErrorCode.badArguments);
  create(tree, '/a', 1);
  for (const path of ['a', 'x', '//', '//a', '/a/', '/a//', 'a/a', '/zookeeper/', 'zookeeper']) {
    assert.equal(tree.znodes.findString(path), noNode, path);
  }
  assert.equal(tree.znodes.findString(''), rootNode);
  const acl = [{ perms: 1, id: { scheme: 'ip', id: '::1' } }];
  assert.equal(
    applyTo(tree, { type: 'setAcl', path: '/b', acl, version: 1 }, 1, 0),
    ErrorCode.noNode,
  );
  assert.equal(tree.acls.size, 1);
});

test('killing a session reports each path before the deletion, oldest first', () => {
  const tree = new Tree(defaultOptions);
  const owner = { ownerHi: sessionHi, ownerLo: sessionLo };
  create(tree, '/p', 10);
  create(tree, '/p/b', 11, owner);
  create(tree, '/a', 12, owner);
  create(tree, '/other', 13, { ownerHi: sessionHi, ownerLo: sessionLo + 1 });
  const told: string[] = [];
  const deleted = tree.killSession(sessionHi, sessionLo, 20, (path, start, end, node) => {
    told.push(Buffer.from(path.subarray(start, end)).toString());
    assert.equal(tree.znodes.find(path, start, end), node);
  });
  assert.equal(deleted, 2);
  assert.deepEqual(told, ['/p/b', '/a']);
  assert.equal(tree.znodes.pzxid(tree.znodes.findString('/p')), 20);
  assert.equal(tree.ephemerals.count, 1);
  assert.equal(tree.killSession(sessionHi, sessionLo, 21), 0);
});

test('a session that has had ephemeral znodes stays listed until it is killed (DataTree.getSessions)', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/e', 10, { ownerHi: sessionHi, ownerLo: sessionLo });
  applyTo(tree, { type: 'delete', path: '/e' }, 11, 0);
  const [session] = [...tree.ephemerals.sessions()];
  assert.deepEqual([session?.hi, session?.lo, session?.nodes.count], [sessionHi, sessionLo, 0]);
  tree.killSession(sessionHi, sessionLo, 12);
  assert.equal(tree.ephemerals.sessionCount, 0);
});

test('useless containers and TTL znodes are candidates for deletion', () => {
  const tree = new Tree(defaultOptions);
  const container = { ownerHi: -0x80000000, ownerLo: 0 };
  create(tree, '/unused', 10, { ...container, time: 1000 });
  create(tree, '/used', 11, { ...container, time: 1000 });
  create(tree, '/used/child', 12);
  create(tree, '/ttl', 13, { ownerHi: 0xff000000 | 0, ownerLo: 500, time: 1000 });
  create(tree, '/parent', 14, { ownerHi: 0xff000000 | 0, ownerLo: 500, time: 1000 });
  create(tree, '/parent/child', 15);
  assert.deepEqual(tree.expiring.findExpired(1300, 300, 10).paths, []);
  assert.deepEqual(tree.expiring.findExpired(1301, 300, 10).paths, ['/unused']);
  assert.deepEqual(tree.expiring.findExpired(9999, 0, 10).paths, ['/ttl']);
  assert.deepEqual(tree.expiring.findExpired(1500, 0, 10).paths, []);
  applyTo(tree, { type: 'delete', path: '/used/child' }, 16, 0);
  assert.deepEqual(tree.expiring.findExpired(1000, 0, 10).paths, ['/used']);
  assert.deepEqual(tree.expiring.findExpired(9999, 1, 2).paths, ['/unused', '/used']);
  const writer = new JuteWriter();
  tree.encoder.writeStat(writer, tree.znodes.findString('/ttl'));
  assert.deepEqual(writer.toBytes().subarray(44, 52), new Uint8Array(8));
});

test('a walk over containers and TTL znodes continues after any deletions', () => {
  const tree = new Tree(defaultOptions);
  const all = Array.from({ length: 20 }, (_, i) => {
    const owner =
      i < 10 ? { ownerHi: -0x80000000, ownerLo: 0 } : { ownerHi: 0xff000000 | 0, ownerLo: 1 };
    create(tree, `/n${i}`, 10 + i, { ...owner, time: 1000 });
    return `/n${i}`;
  });
  for (const [max, stepsMax] of [
    [100, 3],
    [2, 100],
    [1, 1],
    [10, 10],
  ] as const) {
    const found: string[] = [];
    for (let isOver = false; !isOver;) {
      const next = tree.expiring.findExpired(9999, 1, max, stepsMax);
      assert.ok(next.paths.length <= Math.min(max, 2 * stepsMax));
      found.push(...next.paths);
      isOver = next.isOver;
    }
    assert.deepEqual(found, all);
  }
  const { paths } = tree.expiring.findExpired(9999, 1, 5);
  for (const path of all.slice(3, 8)) applyTo(tree, { type: 'delete', path }, 50, 0);
  paths.push(...tree.expiring.findExpired(9999, 1, 5).paths);
  assert.deepEqual(paths, [
    '/n0',
    '/n1',
    '/n2',
    '/n3',
    '/n4',
    '/n8',
    '/n9',
    '/n10',
    '/n11',
    '/n12',
  ]);
});

test('null, empty and replaced data of any size leave the name unchanged', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/name', 10, { data: null });
  const node = tree.znodes.findString('/name');
  for (const length of [-1, 0, 5, 20, 15_000, 17_000, 100_000, 90_000, 12, -1, 300]) {
    const data = length === -1 ? null : new Uint8Array(length).fill(length);
    applyTo(tree, { type: 'setData', path: '/name', data, version: 1 }, 11, 11);
    assert.equal(tree.znodes.dataLength(node), length);
    assert.deepEqual(tree.znodes.copyData(node), data);
    assert.equal(tree.znodes.findString('/name'), node);
    const writer = new JuteWriter();
    tree.encoder.writeData(writer, node);
    assert.deepEqual(new JuteReader(writer.toBytes()).readBuffer(), data);
  }
});

test('paths and names are written as they were received', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/猫', 10);
  create(tree, '/猫/b', 11);
  const writer = new JuteWriter();
  tree.encoder.writePath(writer, tree.znodes.findString('/猫/b'));
  tree.encoder.writeName(writer, tree.znodes.findString('/猫'));
  tree.encoder.writePath(writer, rootNode);
  const reader = new JuteReader(writer.toBytes());
  assert.deepEqual(
    [reader.readString(), reader.readString(), reader.readString()],
    ['/猫/b', '猫', '/'],
  );
  assert.equal(tree.znodes.nameOf(tree.znodes.findString('/猫')), '猫');
  // Java counts characters: "/猫" and "/猫/b" have 2 and 4.
  assert.equal(tree.approximateDataBytes, 44 + 2 + 4);
});

test('a reused node number is not found by its old name', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/a', 10);
  const node = tree.znodes.findString('/a');
  applyTo(tree, { type: 'delete', path: '/a' }, 11, 0);
  assert(!tree.znodes.isLive(node));
  create(tree, '/b', 12);
  assert.equal(tree.znodes.findString('/b'), node);
  assert.equal(tree.znodes.findString('/a'), noNode);
  assert.equal(tree.znodes.childCount(node), 0);
});

test('many znodes are found, before and after most are deleted', () => {
  const tree = new Tree({ ...defaultOptions, digestEnabled: false, hashSeed: 7 });
  create(tree, '/many', 1);
  const count = 60_000;
  for (let i = 0; i < count; i++) create(tree, `/many/${i}`, i + 2);
  for (let i = 0; i < count; i++)
    assert.equal(tree.znodes.czxid(tree.znodes.findString(`/many/${i}`)), i + 2);
  for (let i = 0; i < count; i++) {
    if (i % 10 !== 0) applyTo(tree, { type: 'delete', path: `/many/${i}` }, count + i, 0);
  }
  for (let i = 0; i < count; i++) {
    assert.equal(tree.znodes.findString(`/many/${i}`) !== noNode, i % 10 === 0, `${i}`);
  }
  assert.equal(tree.znodes.childCount(tree.znodes.findString('/many')), count / 10);
  assert.equal(tree.znodes.findString('/many/'), noNode);
  assert.equal(tree.znodes.findString('/many/1/'), noNode);
});

test('a cursor leaves out znodes that were created after their parent was written (DataTree.serializeNode)', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/p', 10);
  create(tree, '/p/old', 11);
  create(tree, '/p/gone', 12);
  const cursor = tree.walks.openCursor();
  const writer = new JuteWriter();
  const paths: string[] = [];
  for (;;) {
    writer.clear();
    if (!cursor.writeNext(writer)) break;
    const path = new JuteReader(writer.toBytes()).readString();
    paths.push(path);
    if (path !== '/p') continue;
    create(tree, '/p/new', 13);
    create(tree, '/late', 14);
    applyTo(tree, { type: 'delete', path: '/p/gone' }, 15, 0);
  }
  assert(!cursor.writeNext(writer));
  cursor.close();
  assert.deepEqual(paths.sort(), [
    '',
    '/p',
    '/p/old',
    '/zookeeper',
    '/zookeeper/config',
    '/zookeeper/quota',
  ]);
});

test('a snapshot that is no tree is refused with the path', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/a', 10);
  create(tree, '/a/b', 11, { ownerHi: 0xff000000 | 0, ownerLo: 5 });
  const { acls, nodes } = snapshotOf(tree);
  const loaded = new Tree(defaultOptions);
  loadSnapshot(loaded, acls, nodes);
  const records: Uint8Array[] = [];
  const cursor = tree.walks.openCursor();
  const writer = new JuteWriter();
  while (cursor.writeNext(writer.clear())) records.push(writer.toBytes());
  const [root = nodes, a = nodes, b = nodes] = records;
  const load = (...loads: Uint8Array[]) => {
    const loader = loaded.beginLoad();
    for (const bytes of loads) loader.loadNode(new JuteReader(bytes));
    loader.finish();
  };
  load(root, a, b);
  assert.throws(() => load(), TreeLoadError);
  assert.throws(() => load(a), TreeLoadError);
  assert.throws(() => load(root, b), TreeLoadError);
  assert.throws(() => load(root, a, a), TreeLoadError);
  assert.throws(() => load(root, root), TreeLoadError);
  const unknown = b.slice();
  unknown[b.length - 15] = 1;
  assert.throws(() => load(root, a, unknown), EphemeralOwnerError);
  load(root, a, b);
  assert.equal(loaded.znodes.count, 4);
});

test('a snapshot whose root belongs to a session is refused', () => {
  const writer = new JuteWriter();
  new Tree(defaultOptions).walks.openCursor().writeNext(writer);
  // The owner ends eight bytes before the record does.
  const root = new JuteReader(writer.toBytes().fill(1, -9, -8));
  assert.throws(() => new Tree(defaultOptions).beginLoad().loadNode(root), /not persistent/);
});

test('a znode with an unknown ACL waits for its transaction', () => {
  const tree = new Tree(defaultOptions);
  const acl = [{ perms: 1, id: { scheme: 'ip', id: '::1' } }];
  const { acls } = snapshotOf(tree);
  const creation = { path: '/a', data: null, acl, ownerHi: 0, ownerLo: 0, parentCVersion: 1 };
  applyTo(tree, { type: 'create', ...creation }, 10, 10);
  const { nodes } = snapshotOf(tree);
  const loaded = new Tree(defaultOptions);
  loadSnapshot(loaded, acls, nodes);
  const node = loaded.znodes.findString('/a');
  assert.equal(loaded.acls.get(loaded.znodes.aclId(node))[0]?.perms, 0);
  // A new ACL that gets the znode's former ACL number must not apply to the znode.
  applyTo(loaded, { type: 'create', ...creation, path: '/b', acl: [] }, 11, 11);
  assert.equal(loaded.acls.get(loaded.znodes.aclId(node))[0]?.perms, 0);
  applyTo(loaded, { type: 'create', ...creation }, 10, 10);
  assert.deepEqual(loaded.acls.get(loaded.znodes.aclId(node)), acl);
});

test('a tree without digests has the digest 0', () => {
  const tree = new Tree({ ...defaultOptions, digestEnabled: false });
  create(tree, '/a', 10, { data: utf8('x') });
  applyTo(tree, { type: 'setData', path: '/a', data: utf8('y'), version: 1 }, 11, 11);
  assert.equal(digestOf(tree), 0n);
});

test('closing the gaps of deleted znodes changes no other znode', () => {
  const tree = new Tree(defaultOptions);
  let zxid = 0;
  for (let i = 0; i < 3000; i++)
    create(tree, `/n${i}`, ++zxid, { data: new Uint8Array(3000 + i).fill(i) });
  for (let i = 0; i < 3000; i++) {
    if (i % 5 !== 0) applyTo(tree, { type: 'delete', path: `/n${i}` }, ++zxid, zxid);
  }
  const [snapshot, { dataBytes }, { slabBytes }] = [snapshotOf(tree), tree, tree.memory()];
  tree.compactMemory();
  assert.ok(tree.memory().slabBytes < slabBytes / 3);
  assert.deepEqual([snapshotOf(tree), tree.dataBytes], [snapshot, dataBytes]);
  assert.equal(create(tree, '/n2995', ++zxid), ErrorCode.nodeExists);
});
