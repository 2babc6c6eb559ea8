import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { creatorAllAcl, NoAuthError } from '@meerkat/client';
import {
  beginRun,
  finishRun,
  isProgressPath,
  type LiveTree,
  type PlanRun,
  subtreeLimits,
} from '@meerkat/subtree';
import { MemoryFolder } from '#packages/simulator/src/subtree/memory-folder.ts';
import { superuserKey } from '../../support/admin/superuser.ts';
import { EditedTree, type Plan, problems } from '../../support/archive/edited-tree.ts';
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

/** The runs of one restore. */
class Runs {
  readonly #folder = new MemoryFolder();

  begin(plan: Plan, step = Infinity) {
    return this.#run({}, step, (run) => beginRun(run, plan));
  }

  finish(rollBack: boolean, step = Infinity) {
    const journal = this.#folder.readJournal() ?? assert.fail('there is no journal');
    return this.#run({ rollBack }, step, (run) => finishRun(run, journal));
  }

  get isFinished(): boolean {
    return this.#folder.readJournal() === null;
  }

  /** Loses the request of part `step / 2` for an even step, and its reply for an odd one. */
  async #run<Result>(options: object, step: number, work: (run: PlanRun) => Promise<Result>) {
    let left = Infinity;
    const lost = new Error('The connection is lost');
    const write: LiveTree['write'] = async (writes) => {
      const isTrial = writes.at(-1)?.op === 'check';
      if (isTrial || isProgressPath(writes[0]?.path ?? '')) return tree.write(writes);
      if (left-- === 0) throw lost;
      const outcome = await tree.write(writes);
      if (left-- === 0) throw lost;
      return outcome;
    };
    const run: PlanRun = {
      tree: { ...tree, write },
      scratch: ann.scratch,
      raise: true,
      listedCharactersMax: Infinity,
      id: zk.sessionId,
      options: { apply: true, ...options },
      folder: this.#folder,
      async beginWriting() {
        left = step;
        return zk.session ?? assert.fail();
      },
      // All runs share a session, so no part can be on its way.
      connect: async () => ({ close: async () => {} }),
      historyCommand: (path) => path,
      conflictLines: (conflicts) => conflicts.map(({ path }) => path),
      show: () => {},
    };
    return work(run).catch((error) => {
      if (error !== lost) throw error;
    });
  }
}

for (const [name, damage] of Object.entries(damages)) {
  for (const [size, planZnodesMax] of [
    ['one plan', 4000],
    ['many plans', 1],
  ] as const) {
    for (const resumes of [true, false]) {
      test(`the restore of a ${name} subtree in ${size} ${resumes ? 'resumes' : 'rolls back'} from every step, also twice`, async () => {
        Object.assign(tree, { limits: { ...subtreeLimits, planZnodesMax } });
        for (let step = 0, steps = 1; step < steps; step++) {
          const { parent, path, plan, good, bad } = await accident(damage);
          assert.equal(plan.plans.length > 1, planZnodesMax === 1);
          steps = 2 * plan.parts;
          assert.ok(steps >= 10);
          const runs = new Runs();
          await runs.begin(plan, step);
          await runs.finish(!resumes, 1);
          if (!runs.isFinished) await runs.finish(!resumes);
          assert.deepEqual(await ann.dump(parent), resumes ? good : bad, `step ${step}`);
          // The counter is at its minimum of 2 before the child of a later part advances it.
          if (resumes) assert.equal((await zk.exists(`${path}/a`))?.cversion, 5);
        }
      });
    }

    test(`a curtain hides the root of a ${name} subtree between the parts of ${size}`, async () => {
      Object.assign(tree, { limits: { ...subtreeLimits, planZnodesMax } });
      const { path, plan } = await accident(damage);
      await new Runs().begin(plan, 4);
      await assert.rejects(zk.getChildren(path), NoAuthError);
    });
  }
}

test('a resumed restore does not repeat a znode that was consumed meanwhile', async () => {
  const { path, plan } = await accident(damages.deleted);
  const runs = new Runs();
  await runs.begin(plan, 6);
  await zk.delete(`${path}/a/b`);
  await runs.finish(false);
  assert.deepEqual(
    [await zk.getChildren(`${path}/a`), (await zk.getChildren(path)).sort()],
    [[], ['a', 'c']],
  );
});

test('a roll-back keeps the writes of others, and opens the curtain of a root that stays', async () => {
  const { path, plan } = await accident(damages.deleted);
  const runs = new Runs();
  await zk.create(path, value);
  await assert.rejects(runs.begin(plan), /has changed since.*Nothing is written/s);
  await zk.delete(path);
  await runs.begin(plan, 6);
  await zk.setData(`${path}/a`, 'newer');
  const back = await runs.finish(true);
  assert.deepEqual(back?.report.skipped, [
    { path: `${path}/a`, reason: 'has changed since' },
    { path, reason: 'has children that stay' },
  ]);
  assert.deepEqual([await zk.getChildren(path), await zk.getChildren(`${path}/a`)], [['a'], []]);
});
