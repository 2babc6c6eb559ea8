import assert from 'node:assert/strict';
import { MarshallingError } from '@meerkat/client';
import { superuserKey } from '../../support/admin/superuser.ts';
import { EditedTree } from '../../support/archive/edited-tree.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import type { ServerProcess } from '../../support/server-process.ts';

const config = { ...superuserKey, syncLimit: 60, initLimit: 60 };

/** Deletes a queue, restores it through a member, and returns its numbers on each member. */
async function restoredNumbers(ensemble: Ensemble, through: ServerProcess, path: string) {
  await using editor = await EditedTree.open(through);
  const { zk } = editor;
  await zk.create(path);
  for (let i = 0; i < 7; i++) {
    await zk.multi([
      { op: 'create', path: `${path}/n` },
      { op: 'delete', path: `${path}/n` },
      { op: 'setData', path, data: 'v' },
    ]);
  }
  await zk.delete(path);
  assert.equal((await editor.apply(await editor.planUndo(editor.zxid))).length, 1);
  assert.equal(
    await zk.create(`${path}/n-`, '', { mode: 'persistentSequential' }),
    `${path}/n-0000000007`,
  );
  const numbers: string[] = [];
  for (const member of ensemble.members) {
    await using reader = await EditedTree.open(member);
    await reader.zk.sync();
    const { stat } = await reader.zk.getData(path);
    numbers.push(`version ${stat.version}, cversion ${stat.cversion}`);
    assert.match(await member.word('mntr'), /^zk_digest_mismatches_count\t0$/m);
  }
  return numbers;
}

// With two voters, both have logged a transaction when it is acknowledged, and the second leads.
peerTest('a Java follower forwards and applies a raise', ['java', 'zookeeper.jar'], async (t) => {
  const ensemble = await Ensemble.of(t, { voters: ['java', 'meerkat'], config });
  await ensemble.start(2);
  for (const member of ensemble.members) {
    assert.deepEqual(
      await restoredNumbers(ensemble, member, `/${member.target}`),
      Array(2).fill('version 7, cversion 15'),
    );
  }
});

peerTest(
  'a Java leader refuses a raise, and the numbers advance in steps',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'java'], config });
    await ensemble.start(2);
    for (const member of ensemble.members) {
      await using editor = await EditedTree.open(member);
      await assert.rejects(
        editor.zk.multi([{ op: 'create', path: '/x', raiseTo: 9 }]),
        MarshallingError,
      );
      assert.deepEqual(
        await restoredNumbers(ensemble, member, `/${member.target}`),
        Array(2).fill('version 7, cversion 15'),
      );
    }
  },
);
