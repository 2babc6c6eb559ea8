import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Acl, ErrorCode, JuteWriter } from '@meerkat/protocol';
import * as fc from 'fast-check';
import { type Change, ModelTree, parentOf, worldAcl } from './testing/model-tree.ts';
import {
  applyTo,
  assertSame,
  contentOf,
  defaultOptions,
  digestOf,
  loadSnapshot,
  reloaded,
} from './testing/tree-testing.ts';
import { rootNode, Tree } from './tree.ts';

const segments = ['a', 'b', 'zookeeper', 'n0123456789', '猫', 'x'.repeat(300)];
const path = fc
  .array(fc.constantFrom(...segments), { minLength: 1, maxLength: 3 })
  .map((parts) => `/${parts.join('/')}`);
const data = fc.oneof(
  fc.constant(null),
  fc.uint8Array({ maxLength: 40 }),
  fc.nat({ max: 40_000 }).map((length) => new Uint8Array(length).fill(length)),
);
const acl = fc.constantFrom<readonly Acl[]>(
  worldAcl,
  [{ perms: 3, id: { scheme: 'ip', id: '10.0.0.1' } }],
  [
    { perms: 31, id: { scheme: 'digest', id: 'a:b' } },
    { perms: 1, id: { scheme: 'world', id: 'anyone' } },
  ],
);
const sessions = [
  { hi: 0x100000a, lo: 7 },
  { hi: 0x100000b, lo: 7 },
];
const owner = fc.constantFrom(
  { hi: 0, lo: 0 },
  { hi: 0, lo: 0 },
  ...sessions,
  { hi: -0x80000000, lo: 0 },
  { hi: 0xff000000 | 0, lo: 5000 },
);
const version = fc.integer({ min: -3, max: 1000 });

const change: fc.Arbitrary<Change> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc
      .record({ path, data, acl, owner, parentCVersion: fc.integer({ min: -1, max: 12 }) })
      .map(({ owner: { hi, lo }, ...rest }) => ({
        type: 'create' as const,
        ...rest,
        ownerHi: hi,
        ownerLo: lo,
      })),
  },
  { weight: 2, arbitrary: path.map((deleted) => ({ type: 'delete' as const, path: deleted })) },
  {
    weight: 2,
    arbitrary: fc
      .record({ path: fc.oneof(path, fc.constant('/')), data, version })
      .map((set) => ({ type: 'setData' as const, ...set })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ path, acl, version })
      .map((set) => ({ type: 'setAcl' as const, ...set })),
  },
  {
    weight: 1,
    arbitrary: fc
      .constantFrom(...sessions)
      .map(({ hi, lo }) => ({ type: 'kill' as const, sessionHi: hi, sessionLo: lo })),
  },
);

test('any changes, including replays, have the same effect as on the model', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(change, fc.integer({ min: -5, max: 1 })), { maxLength: 60 }),
      (steps) => {
        const tree = new Tree(defaultOptions);
        const model = new ModelTree(defaultOptions);
        assertSame(tree, model);
        let zxid = 0x1_0000_0000;
        for (const [step, shift] of steps) {
          zxid += 5 + shift;
          const time = 1_700_000_000_000 + (zxid % 1000);
          const expected = model.apply(step, zxid, time);
          assert.equal(applyTo(tree, step, zxid, time), expected, JSON.stringify(step));
        }
        assertSame(tree, model);
        const loaded = reloaded(tree);
        // As in ZooKeeper, a load counts the root's data under both its names, a change only once.
        const rootBytes = tree.znodes.copyData(rootNode)?.length ?? 0;
        assert.equal(loaded.approximateDataBytes, tree.approximateDataBytes + rootBytes);
        for (const { hi, lo } of sessions) {
          // A session without ephemeral znodes is not part of a snapshot's znodes.
          if (tree.ephemerals.of(hi, lo).length === 0) model.sessions.delete(`${hi}:${lo}`);
        }
        assertSame(loaded, model);
      },
    ),
    { numRuns: 150 },
  );
});

/** Turns random changes into transactions of a server: each is valid when it is made. */
function historyOf(wishes: readonly Change[]): Change[] {
  const model = new ModelTree(defaultOptions);
  const history: Change[] = [];
  let zxid = 100;
  for (const wish of wishes) {
    const txns = validated(model, wish);
    for (const txn of txns) {
      assert.equal(model.apply(txn, ++zxid, zxid), ErrorCode.ok);
      history.push(txn);
    }
  }
  return history;
}

function validated(model: ModelTree, wish: Change): Change[] {
  if (wish.type === 'kill') {
    const paths = model.ephemeralsOf(wish.sessionHi, wish.sessionLo);
    return [...paths.map((deleted) => ({ type: 'delete' as const, path: deleted })), wish];
  }
  const node = model.nodes.get(wish.path);
  if (wish.type !== 'create') {
    if (node === undefined) return [];
    if (wish.type === 'delete') return model.childrenOf(wish.path).length > 0 ? [] : [wish];
    return [{ ...wish, version: wish.type === 'setData' ? node.version + 1 : node.aversion + 1 }];
  }
  const parent = model.nodes.get(parentOf(wish.path));
  if (node !== undefined || parent === undefined) return [];
  if (model.kindOf(parentOf(wish.path)) === 1) return [];
  return [{ ...wish, parentCVersion: parent.createCounter + 1 }];
}

test('a snapshot taken during changes and a replay of them give the tree', async () => {
  const wishes = fc.array(change, { minLength: 20, maxLength: 150 });
  const pace = fc.array(fc.nat({ max: 3 }), { minLength: 1, maxLength: 20 });
  await fc.assert(
    fc.property(wishes, fc.nat(), pace, (wished, startAt, steps) => {
      const history = historyOf(wished);
      const start = history.length === 0 ? 0 : startAt % history.length;
      const tree = new Tree(defaultOptions);
      let zxid = 100;
      for (const txn of history.slice(0, start)) applyTo(tree, txn, ++zxid, zxid);
      const startZxid = zxid;
      const acls = new JuteWriter();
      tree.acls.serialize(acls);
      const nodes = new JuteWriter();
      const cursor = tree.walks.openCursor();
      const other = tree.walks.openCursor();
      for (const [i, txn] of history.slice(start).entries()) {
        for (let n = steps[i % steps.length] ?? 0; n > 0; n--) cursor.writeNext(nodes);
        applyTo(tree, txn, ++zxid, zxid);
      }
      while (cursor.writeNext(nodes));
      cursor.close();
      other.close();
      const replayed = new Tree(defaultOptions);
      loadSnapshot(replayed, acls.toBytes(), nodes.toBytes());
      // A learner can write a snapshot of its own while its tree is ahead of its log.
      const [secondAcls, secondNodes] = [new JuteWriter(), new JuteWriter()];
      replayed.acls.serialize(secondAcls);
      const second = replayed.walks.openCursor();
      const replay = (target: Tree, beforeEach: (i: number) => void): void => {
        for (const [i, txn] of history.slice(start).entries()) {
          beforeEach(i);
          applyTo(target, txn, startZxid + i + 1, startZxid + i + 1);
        }
      };
      replay(replayed, (i) => {
        for (let n = steps.at(-1 - (i % steps.length)) ?? 0; n > 0; n--)
          second.writeNext(secondNodes);
      });
      while (second.writeNext(secondNodes));
      const again = new Tree(defaultOptions);
      loadSnapshot(again, secondAcls.toBytes(), secondNodes.toBytes());
      replay(again, () => {});
      assert.deepEqual([...contentOf(again)], [...contentOf(tree)]);
      assert.deepEqual(sorted(contentOf(replayed)), sorted(contentOf(tree)));
      assert.equal(digestOf(replayed), digestOf(tree));
      assert.equal(replayed.ephemerals.count, tree.ephemerals.count);
      assert.deepEqual(ordersOf(replayed), ordersOf(tree));
    }),
    { numRuns: 300 },
  );
});

test('a replay keeps the order of children and of ephemeral znodes that the snapshot has already', () => {
  const owner = { ownerHi: 1, ownerLo: 2 };
  const create = (path: string, parentCVersion: number): Change => {
    return { type: 'create', path, data: null, acl: worldAcl, ...owner, parentCVersion };
  };
  const log: Change[] = [{ type: 'delete', path: '/x' }, create('/x', 2), create('/y', 3)];
  const tree = new Tree(defaultOptions);
  applyTo(tree, create('/x', 1), 1, 1);
  for (const [i, txn] of log.entries()) applyTo(tree, txn, 2 + i, 2 + i);
  const expected = ordersOf(tree);
  for (const [i, txn] of log.entries()) applyTo(tree, txn, 2 + i, 2 + i);
  assert.deepEqual(ordersOf(tree), expected);
});

function sorted<T>(content: Map<string, T>): [string, T][] {
  return [...content].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Returns the paths in the order of the lists of children, and in that of each session's list. */
function ordersOf(tree: Tree): unknown {
  const owned = [...tree.ephemerals.sessions()]
    .filter(({ nodes }) => nodes.count > 0)
    .map(({ nodes }) =>
      nodes
        .toArray()
        .map((node) => tree.znodes.pathOf(node))
        .join(),
    );
  return { paths: [...contentOf(tree).keys()], owned: owned.sort() };
}
