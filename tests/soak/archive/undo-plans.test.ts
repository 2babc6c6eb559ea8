import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { creatorAllAcl, openAcl } from '@meerkat/client';
import { superuserKey } from '../../support/admin/superuser.ts';
import { EditedTree, problems } from '../../support/archive/edited-tree.ts';
import { ServerProcess } from '../../support/server-process.ts';

const server = await ServerProcess.start({ target: 'meerkat', config: superuserKey });
const root = await EditedTree.open(server);
const { zk } = root;
after(async () => {
  await zk.close();
  await server.stop();
});

type Action = (path: string) => Promise<unknown>;

/** Creates a parent with the child `a`, and returns its path. */
async function newParent(): Promise<string> {
  const path = await zk.create('/p-', '{"a":1,"b":1}', { mode: 'persistentSequential' });
  await zk.create(`${path}/a`, 'old', { acl: creatorAllAcl });
  return path;
}

const writes = {
  create: (path) => zk.create(`${path}/new`, 'new'),
  delete: (path) => zk.delete(`${path}/a`),
  setData: (path) => zk.setData(path, '{"a":2,"b":1}'),
  setAcl: (path) => zk.setAcl(path, creatorAllAcl),
  multi: (path) =>
    zk.multi([
      { op: 'setData', path: `${path}/a`, data: 'passing' },
      { op: 'delete', path: `${path}/a` },
      { op: 'create', path: `${path}/b` },
      { op: 'create', path: `${path}/b/c` },
      { op: 'setData', path, data: null },
    ]),
} satisfies Record<string, Action>;

for (const [name, write] of Object.entries<Action>(writes)) {
  test(`a ${name} is undone in one transaction, which can be undone too`, async () => {
    const path = await newParent();
    const before = await root.dump(path);
    await write(path);
    const { zxid } = root;
    const changed = await root.dump(path);
    const [undone, ...others] = await root.apply(await root.planUndo(zxid));
    assert.ok(undone !== undefined && others.length === 0);
    assert.deepEqual(await root.dump(path), before);
    assert.deepEqual(await root.apply(await root.planUndo(zxid)), []);
    await root.apply(await root.planUndo(undone));
    assert.deepEqual(await root.dump(path), changed);
  });
}

const conflicts: [keyof typeof writes, Action, string][] = [
  ['create', (path) => zk.setData(`${path}/new`, 'x'), '/new has changed since'],
  ['create', (path) => zk.create(`${path}/new/child`), '/new has children that stay'],
  ['delete', (path) => zk.create(`${path}/a`), '/a exists again'],
  ['delete', (path) => zk.delete(path), '/a has a missing or ephemeral parent'],
  ['setData', (path) => zk.setData(path, '{"a":3,"b":1}'), ' has changed since'],
  ['setData', (path) => zk.deleteTree(path), ' was deleted since'],
  ['setAcl', (path) => zk.setAcl(path, [...openAcl, ...creatorAllAcl]), ' has another ACL now'],
  ['multi', (path) => zk.setData(path, 'text'), ' has changed since'],
];

for (const [name, later, conflict] of conflicts) {
  test(`the undo of a ${name} has a conflict when /p${conflict}`, async () => {
    const path = await newParent();
    await writes[name](path);
    const { zxid } = root;
    await later(path);
    assert.deepEqual(problems(await root.planUndo(zxid)), [path + conflict]);
  });
}

test('a range is one plan that restores the numbers and leaves ephemerals out', async () => {
  const path = await newParent();
  await zk.setData(path, 'v1');
  await zk.create(`${path}/lock`, '', { mode: 'ephemeral' });
  await zk.delete(`${path}/lock`);
  const { zxid } = root;
  const before = await root.dump(path, 'version', 'cversion');
  await zk.deleteTree(path);
  const plan = await root.planUndo(zxid, { lastZxid: root.zxid });
  assert.deepEqual(plan.notes, [{ type: 'ephemeral', path: `${path}/lock` }]);
  assert.equal((await root.apply(plan)).length, 1);
  assert.deepEqual(await root.dump(path, 'version', 'cversion'), before);
});

test('a range can be limited to a path or a session, and then keeps the other writes', async () => {
  await using other = await EditedTree.open(server);
  const session = `0x${zk.sessionId.toString(16)}`;
  const [mine, theirs] = [await newParent(), await newParent()];
  await writes.setData(mine);
  const { zxid } = root;
  await other.zk.setData(theirs, 'theirs');
  await other.zk.setData(mine, '{"a":2,"b":2}');
  const { edits } = await root.planUndo(zxid, { lastZxid: other.zxid, path: theirs });
  assert.deepEqual(
    edits.map(({ path }) => path),
    [theirs],
  );
  await root.apply(await root.planUndo(zxid, { lastZxid: other.zxid, sessions: [session] }));
  assert.deepEqual(
    [(await zk.getData(mine)).text, (await zk.getData(theirs)).text],
    ['{"a":1,"b":2}', 'theirs'],
  );
  await assert.rejects(
    root.planUndo(zxid, { lastZxid: root.zxid, sessions: [session] }),
    /another session has changed/,
  );
});

test('the undo of an ephemeral, of the end of a session, of the members or of a failure is refused', async () => {
  const other = await EditedTree.open(server);
  await other.zk.create('/lock', '', { mode: 'ephemeral' });
  await assert.rejects(root.planUndo(other.zxid), /only ephemeral znodes/);
  await other.zk.close();
  assert.equal(await zk.exists('/lock'), null);
  await assert.rejects(root.planUndo(root.zxid), /it has ended a session/);
  await zk.setData('/zookeeper/config', '');
  await assert.rejects(root.planUndo(root.zxid), /has changed the members/);
  await assert.rejects(zk.delete('/missing'));
  await assert.rejects(root.planUndo(root.zxid), /no selected znode was changed/);
});
