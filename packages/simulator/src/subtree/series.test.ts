import assert from 'node:assert/strict';
import test from 'node:test';
import { readAcl, type ZooKeeper } from '@meerkat/client/browser';
import { ErrorCode, openAclUnsafe, utf8 } from '@meerkat/protocol';
import {
  ChangedSeriesError,
  checkSeries,
  clientLiveTree,
  type LiveTree,
  persistent,
  planCopy,
  planDeletion,
  planImport,
  planMove,
  previewSeries,
  type Series,
  type Write,
  Written,
} from '@meerkat/subtree';
import { plainDigests as digests } from './plain-digests.ts';
import { runScript } from './run-script.ts';

/** Each znode of the tree takes a plan of its own, which is made again before it is written. */
function scripted(name: string, body: (zk: ZooKeeper, tree: LiveTree) => Promise<void>): void {
  test(name, () =>
    runScript(async ({ operator: { zk } }) => {
      const limits = { planZnodesMax: 1, keptSeriesBytesMax: 0 };
      await zk.create('/app', 'old');
      await body(zk, { ...clientLiveTree(zk, 1_048_575), limits });
    }),
  );
}

async function write(tree: LiveTree, series: Series, afterCheck?: () => Promise<unknown>) {
  const { preview, apply } = await checkSeries(tree, series, false);
  assert.deepEqual(preview.conflicts, []);
  await afterCheck?.();
  const written = new Written('copy');
  await apply(written);
  return written;
}

const copy: Series = { plan: (tree) => planCopy(tree, '/app', '/copy') };
const sequential = { mode: 'persistentSequential' } as const;
const exported = ['/', '/a'].map((path) => ({
  path,
  data: utf8('new'),
  acl: openAclUnsafe,
  ...persistent,
  createCounter: 0,
}));
const confirmedImport: Series = {
  plan: (tree) => planImport(tree, '/app', exported, { overwrite: true }),
  digests,
};

scripted('a long import goes on below a znode that it has overwritten', async (zk, tree) => {
  assert.equal((await write(tree, confirmedImport)).editCount, 2);
  assert.equal((await zk.getData('/app/a')).text, 'new');
});

scripted('a long import stops at a value that is newer than its check', async (zk, tree) => {
  const writing = write(tree, confirmedImport, () => zk.setData('/app', 'newer'));
  await assert.rejects(writing, ChangedSeriesError);
  assert.equal((await zk.getData('/app')).text, 'newer');
});

scripted('a long copy fails if the last znodes of its preview are gone', async (zk, tree) => {
  await zk.create('/app/a');
  const writing = write(tree, { ...copy, digests }, () => zk.delete('/app/a'));
  await assert.rejects(writing, ChangedSeriesError);
});

scripted('a copy leaves out an item that is newer than its counter', async (zk, tree) => {
  await zk.create('/app/n', null, sequential);
  const children: LiveTree['children'] = async (path, after) => {
    if (path === '/app' && after === null) {
      const item = await zk.create('/app/n', null, sequential);
      await zk.create(`${item}/child`);
    }
    return tree.children(path, after);
  };
  await write({ ...clientLiveTree(zk, 1_048_575), children }, { ...copy, acceptsChanges: true });
  assert.deepEqual(await zk.getChildren('/copy'), ['n0000000000']);
  assert.equal(await zk.create('/copy/n', null, sequential), '/copy/n0000000001');
});

scripted('a copy has a znode whose name only looks like a later item', async (zk, tree) => {
  await zk.create('/app/log-1700000000');
  await write(tree, copy);
  assert.deepEqual(await zk.getChildren('/copy'), ['log-1700000000']);
});

scripted('a copy keeps the counter of a queue whose first names are no items', async (zk, tree) => {
  for (const name of ['x'.repeat(40), 'gone']) await zk.create(`/app/${name}`);
  await zk.delete('/app/gone');
  await zk.create('/app/n', null, sequential);
  await write({ ...tree, namesBytesMax: 1 }, copy);
  assert.ok((await zk.create('/copy/n', null, sequential)) > '/copy/n0000000002');
});

scripted('a deletion does not count a parent that another client has deleted', async (zk, tree) => {
  await zk.create('/app/a');
  const hasty: LiveTree['write'] = async (writes) => {
    if (writes.length === 1 && writes[0]?.path === '/app') await zk.delete('/app');
    return tree.write(writes);
  };
  const deletion: Series = { plan: (each) => planDeletion(each, '/app', { partWritesMax: 1 }) };
  assert.equal((await write({ ...tree, write: hasty }, deletion)).editCount, 1);
});

const plans: Record<string, Series['plan']> = {
  'a deletion': (tree) => planDeletion(tree, '/app'),
  'a copy': (tree) => planCopy(tree, '/app', '/copy'),
  'a copy into its source': (tree) => planCopy(tree, '/app', '/app/a/copy'),
  'a move': (tree) => planMove(tree, '/app', '/moved'),
  'an import': (tree) => confirmedImport.plan(tree),
};

for (const [name, plan] of Object.entries(plans)) {
  scripted(`the digest of ${name} does not depend on runs and plans`, async (zk, tree) => {
    for (const child of ['c'.repeat(40), 'b'.repeat(40), 'a', 'a/z', 'a/y'])
      await zk.create(`/app/${child}`);
    const allDigests = async (): Promise<string[]> => {
      const found = new Set<string>();
      for (const namesBytesMax of [1, undefined]) {
        for (const planZnodesMax of [1, 2, 3, 100]) {
          const limits = { planZnodesMax, keptSeriesBytesMax: 0 };
          const cut = { ...tree, namesBytesMax, limits };
          found.add((await previewSeries(cut, { plan, digests })).digest);
        }
      }
      return [...found];
    };
    const before = await allDigests();
    assert.equal(before.length, 1);
    await zk.setData('/app/a', 'newer');
    const after = await allDigests();
    assert.equal(after.length, 1);
    assert.notEqual(after[0], before[0]);
  });
}

const sourceChanges: Record<string, (zk: ZooKeeper) => Promise<unknown>> = {
  '/app/a': (zk) => zk.setData('/app/a', 'newer'),
  '/app/a/new': (zk) => zk.create('/app/a/new'),
  '/app/b': (zk) => zk.delete('/app/b/gone'),
  '/app/b/gone': (zk) => zk.setAcl('/app/b/gone', readAcl),
};

/** Copies a small tree. `change` comes after all its reads, before its last write. */
async function copyBeside(zk: ZooKeeper, tree: LiveTree, series: Series, change: () => unknown) {
  for (const name of ['a', 'b', 'b/gone', 'c']) await zk.create(`/app/${name}`);
  const late: LiveTree['write'] = async (writes) => {
    if (writes.at(-1)?.path === '/copy/c') await change();
    return tree.write(writes);
  };
  return (await checkSeries({ ...tree, write: late }, series, false)).apply(new Written('copy'));
}

for (const [path, change] of Object.entries(sourceChanges)) {
  scripted(`a copy fails, and names ${path} after its change`, async (zk, tree) => {
    const copying = copyBeside(zk, tree, copy, () => change(zk));
    await assert.rejects(copying, { name: 'ChangedSeriesError', path, isComplete: true });
  });
  scripted(`a copy that accepts changes succeeds, and names ${path}`, async (zk, tree) => {
    const series = { ...copy, acceptsChanges: true };
    assert.equal(await copyBeside(zk, tree, series, () => change(zk)), path);
  });
}

scripted('ephemerals and writes beside its source do not fail a copy', async (zk, tree) => {
  const change = async () => {
    await zk.create('/app/a/lock', null, { mode: 'ephemeralSequential' });
    await zk.create('/elsewhere');
  };
  assert.equal(await copyBeside(zk, tree, copy, change), null);
});

scripted('a copy reads its source once if nobody else has written', async (zk, tree) => {
  for (const name of ['a', 'b']) await zk.create(`/app/${name}`);
  const paths: string[] = [];
  const read: LiveTree['read'] = (some, withData) => {
    paths.push(...some);
    return tree.read(some, withData);
  };
  const limits = { planZnodesMax: 1, keptSeriesBytesMax: Infinity };
  await write({ ...tree, read, limits }, copy);
  assert.equal(paths.filter((path) => path === '/app/a').length, 1);
});

/** The tree of a leader that can raise no number, as ZooKeeper. */
function withoutRaise(tree: LiveTree): LiveTree {
  const refusal = { code: ErrorCode.marshallingError, index: null };
  const isUnknown = (each: Write) => 'raiseTo' in each || each.expect?.czxid === -2;
  return {
    ...tree,
    write: async (writes) => (writes.some(isUnknown) ? refusal : tree.write(writes)),
  };
}

scripted('without raise, a long copy adds just the missing numbers', async (zk, tree) => {
  const items = [];
  for (let count = 0; count < 7; count++) items.push(await zk.create('/app/n', null, sequential));
  for (const item of items.slice(0, 4)) await zk.delete(item);
  await write(withoutRaise(tree), copy);
  assert.equal(await zk.create('/copy/n', null, sequential), '/copy/n0000000007');
});

scripted('without raise, a plan names a counter that is out of reach', async (_, tree) => {
  const znodes = exported.map((znode) => ({ ...znode, createCounter: 5_000_000 }));
  const plan: Series['plan'] = (each) => planImport(each, '/new', znodes);
  const { preview } = await checkSeries(withoutRaise(tree), { plan }, true);
  assert.deepEqual(preview.conflicts, []);
  assert.match(preview.noteTexts.join(), /^The sequence counter of \/new and 1 more stays too low/);
});

scripted('a plan says so if the server does not show kinds', async (_, tree) => {
  const read: LiveTree['read'] = async (paths, withData) =>
    (await tree.read(paths, withData)).map((znode) =>
      typeof znode === 'string' ? znode : { ...znode, lifetime: undefined },
    );
  const notesOf = async (each: LiveTree) => (await previewSeries(each, copy)).preview.noteTexts;
  assert.match((await notesOf({ ...tree, read })).join(), /those in \/copy become persistent/);
  assert.deepEqual(await notesOf(tree), []);
});

scripted('no cancel comes between a znode and a value that fills its request', async (zk, tree) => {
  const data = new Uint8Array(tree.requestBytesMax - 30);
  await zk.setData('/app', data);
  await zk.create('/app/a');
  let isCancelled = false;
  const cancelling: LiveTree = {
    ...tree,
    observer: () => assert.ok(!isCancelled, 'cancelled'),
    async write(writes) {
      const outcome = await tree.write(writes);
      isCancelled ||= 'zxid' in outcome;
      return outcome;
    },
  };
  await assert.rejects(write(cancelling, copy), /cancelled/);
  assert.equal((await zk.exists('/copy'))?.dataLength, data.length);
});
