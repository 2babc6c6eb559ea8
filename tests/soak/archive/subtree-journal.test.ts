import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { creatorAllAcl, NoAuthError } from '@meerkat/client';
import {
  type CheckedPlan,
  checkPlan,
  type Journal,
  type LiveTree,
  type Progress,
  planResume,
  planRollBack,
  rollBackJournal,
  startOfJournal,
  Written,
  writeParts,
} from '@meerkat/subtree';
import { findProgressPlace } from '#packages/subtree/src/apply/progress-znode.ts';
import { recordingSender } from '#packages/subtree/src/apply/record-parts.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { EditedTree, problems } from '../../support/archive/edited-tree.ts';
import { ServerProcess } from '../../support/server-process.ts';

const server = await ServerProcess.start({
  target: 'meerkat',
  config: { ...superuserKey, forceSync: 'no' },
});
/** No superuser, so the curtain applies. Each of the values takes a part of its own. */
const ann = await EditedTree.open(server, 'ann:a', 1024);
const value = 'x'.repeat(600);
const { zk, tree } = ann;
after(async () => {
  await zk.close();
  await server.stop();
});

const damages = {
  deleted: (path: string) => zk.deleteTree(path),
  async changed(path: string) {
    await zk.setData(path, 'wrong');
    await zk.deleteTree(`${path}/a`);
    await zk.create(`${path}/extra`, value);
    await zk.setAcl(path, creatorAllAcl);
    await zk.setAcl(`${path}/c`, creatorAllAcl);
  },
};

/** Creates a subtree, damages it, and plans its restore. */
async function accident(damage: (path: string) => Promise<void>) {
  const parent = await zk.create('/p-', '', { mode: 'persistentSequential' });
  const path = `${parent}/app`;
  for (const name of ['', '/a', '/a/b', '/a/gone', '/c']) await zk.create(path + name, value);
  await zk.delete(`${path}/a/gone`);
  const { zxid } = ann;
  const good = await ann.dump(parent);
  await damage(path);
  const plan = await ann.plan(path, zxid, { acl: true, deleteExtra: true, curtain: true });
  assert.deepEqual(problems(plan), []);
  return { parent, path, plan, good, bad: await ann.dump(parent) };
}

function journalOf(plan: CheckedPlan): Journal {
  const save = (progress: Progress): void => {
    journal.progress = progress;
  };
  const journal = { ...startOfJournal(plan), save };
  return journal;
}

const place = (await findProgressPlace(tree, zk.sessionId, [])) ?? assert.fail();

async function write(plan: CheckedPlan, journal: Journal | null, lossy = tree): Promise<void> {
  const send = journal ? await recordingSender(lossy, journal, place) : undefined;
  await writeParts(lossy, plan, new Written('undo'), send);
}

/** Loses the request of part `step / 2` for an even step, and its reply for an odd one. */
async function interrupt(plan: CheckedPlan, step: number, journal: Journal | null): Promise<void> {
  let left = step;
  const lost = new Error('The connection is lost');
  const lose: LiveTree['write'] = async (writes) => {
    if (writes[0]?.path === place.path) return tree.write(writes);
    if (left-- === 0) throw lost;
    const outcome = await tree.write(writes);
    if (left-- === 0) throw lost;
    return outcome;
  };
  await write(plan, journal, { ...tree, write: lose }).catch((error) => assert.equal(error, lost));
}

for (const [name, damage] of Object.entries(damages)) {
  for (const planRest of [planResume, planRollBack]) {
    const resumes = planRest === planResume;
    test(`the restore of a ${name} subtree ${resumes ? 'resumes' : 'rolls back'} from every step, also twice`, async () => {
      for (let step = 0, steps = 1; step < steps; step++) {
        const { parent, path, plan, good, bad } = await accident(damage);
        steps = 2 * plan.schedule.parts.length;
        assert.ok(steps >= 10);
        const journal = journalOf(plan);
        await interrupt(plan, step, journal);
        const rest = await planRest(tree, journal);
        journal.save(rest.progress);
        await interrupt(
          await checkPlan(tree, rest),
          1,
          resumes ? journal : rollBackJournal(journal),
        );
        await ann.apply(await checkPlan(tree, await planRest(tree, journal)));
        assert.deepEqual(await ann.dump(parent), resumes ? good : bad, `step ${step}`);
        // The counter is at its minimum of 2 before the child of a later part advances it.
        if (resumes) assert.equal((await zk.exists(`${path}/a`))?.cversion, 5);
      }
    });
  }

  test(`a curtain hides the root of a ${name} subtree between the parts`, async () => {
    const { path, plan } = await accident(damage);
    await interrupt(plan, 4, null);
    await assert.rejects(zk.getChildren(path), NoAuthError);
  });
}

test('a resumed restore does not repeat a znode that was consumed meanwhile', async () => {
  const { path, plan } = await accident(damages.deleted);
  const journal = journalOf(plan);
  await interrupt(plan, 6, journal);
  await zk.delete(`${path}/a/b`);
  await ann.apply(await checkPlan(tree, await planResume(tree, journal)));
  assert.deepEqual(
    [await zk.getChildren(`${path}/a`), (await zk.getChildren(path)).sort()],
    [[], ['a', 'c']],
  );
});

test('a roll-back keeps the writes of others, and opens the curtain of a root that stays', async () => {
  const { path, plan } = await accident(damages.deleted);
  const journal = journalOf(plan);
  await zk.create(path, value);
  await assert.rejects(write(plan, journal), /has changed since/);
  assert.deepEqual((await planRollBack(tree, journal)).edits, []);
  await zk.delete(path);
  await interrupt(plan, 6, journal);
  await zk.setData(`${path}/a`, 'newer');
  const back = await checkPlan(tree, await planRollBack(tree, journal));
  assert.deepEqual(problems(back), [
    `${path}/a has changed since`,
    `${path} has children that stay`,
  ]);
  await write(back, null);
  assert.deepEqual([await zk.getChildren(path), await zk.getChildren(`${path}/a`)], [['a'], []]);
});
