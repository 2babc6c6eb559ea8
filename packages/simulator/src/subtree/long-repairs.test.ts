import assert from 'node:assert/strict';
import test from 'node:test';
import {
  changeIdOf,
  foldChanges,
  isFold,
  LogSearch,
  planSubtree,
  planUndo,
  revisions,
  selectSubtree,
} from '@meerkat/archive';
import { ConnectionLossError, type ZooKeeper } from '@meerkat/client/browser';
import { asZxid } from '@meerkat/protocol';
import { checkRepair, clientLiveTree, subtreeLimits, Written, writeRepair } from '@meerkat/subtree';
import type { Job, Run } from './job.ts';
import { MemoryFolder } from './memory-folder.ts';
import { memoryScratch } from './memory-scratch.ts';
import { runScript } from './run-script.ts';
import { SubtreeCommand } from './subtree-command.ts';
import type { SubtreeWorld } from './subtree-world.ts';

const sizes = { limits: { ...subtreeLimits, planZnodesMax: 2 } };
const zxidOf = (zk: ZooKeeper) => asZxid(Number(zk.lastZxid));

/** Deletes a queue with twelve items, and returns the zxid before that. */
async function deletedQueue(zk: ZooKeeper, value: string, prepare = async () => {}) {
  await zk.create('/app', value);
  for (let left = 12; left > 0; left--)
    await zk.create('/app/item-', value, { mode: 'persistentSequential' });
  await prepare();
  const zxid = zxidOf(zk);
  await zk.deleteTree('/app');
  return zxid;
}

async function checkedRestore(world: SubtreeWorld, zxid, tree) {
  const scratch = memoryScratch(1000);
  const repair = await planSubtree(await world.leaderFiles(), tree, scratch, {
    path: '/app',
    zxid,
  });
  return checkRepair({ tree, scratch, raise: true, listedCharactersMax: 30 }, repair);
}

/** Begins an attempt to take back all that came after a zxid. */
async function attemptOf(world: SubtreeWorld, goodZxid, options: Partial<Job>) {
  const badZxid = zxidOf(world.operator.zk);
  const flags = { acl: false, deleteExtra: false, curtain: false, raise: true, isSuperuser: false };
  const job = { path: '/app', goodZxid, badZxid, maxBuffer: 1024, sizes, ...flags, ...options };
  return world.beginAttempt({ ...job, source: await world.leaderFiles() });
}

test('a repair that fits into a transaction is one, however low the limits of plans are', () =>
  runScript(async (world) => {
    const { zk } = world.operator;
    const tree = { ...clientLiveTree(zk, 1_048_575), ...sizes };
    const { plans, report } = await checkedRestore(world, await deletedQueue(zk, 'v'), tree);
    assert.deepEqual([plans.length, report.parts, report.counts.create], [1, 1, 13]);
    assert.equal(report.edits.length, 3, 'the report lists only the first edits');
  }));

test('an obstacle in the last plan of a repair is found before the first write', () =>
  runScript(async (world) => {
    const { zk } = world.operator;
    const zxid = await deletedQueue(zk, 'v'.repeat(600), async () => {
      await zk.create('/app/last');
      await zk.create('/app/last/child');
      await zk.setAcl('/app/last', [{ perms: 9, scheme: 'world', id: 'anyone' }]);
    });
    const tree = { ...clientLiveTree(zk, 1024), ...sizes };
    const { plans, obstacles } = await checkedRestore(world, zxid, tree);
    assert.ok(plans.length > 5);
    assert.equal(obstacles.items.at(-1)?.path, '/app/last/child');
    assert.match(obstacles.items.at(-1)?.reason ?? '', /needs the permission CREATE/);
    assert.equal(await zk.exists('/app'), null);
  }));

test('without raises, the children in later plans save the steps of a counter', () =>
  runScript(async (world) => {
    const { zk } = world.operator;
    const zxid = await deletedQueue(zk, 'v'.repeat(600), () => zk.delete('/app/item-0000000011'));
    const own = clientLiveTree(zk, 1024);
    const paths: string[] = [];
    // A leader that runs ZooKeeper knows neither raises nor expectations.
    const write = async (writes) => {
      if (writes.some(({ raiseTo }) => raiseTo !== undefined)) return { code: -6, index: 0 };
      const outcome = await own.write(writes.map((each) => ({ ...each, expect: undefined })));
      if ('zxid' in outcome) paths.push(...writes.map(({ op, path }) => `${op} ${path}`));
      return outcome;
    };
    const tree = { ...own, ...sizes, write };
    const repair = await checkedRestore(world, zxid, tree);
    assert.ok(repair.plans.length > 5);
    await writeRepair(tree, repair, new Written('undo'));
    assert.equal(paths.filter((path) => path === 'create /app/.meerkat-raise').length, 1);
    const next = await zk.create('/app/item-', '', { mode: 'persistentSequential' });
    assert.equal(next, '/app/item-0000000012');
  }));

test('an interrupted and resumed repair is one change, whose id takes all of it back', () =>
  runScript(async (world) => {
    const { zk } = world.operator;
    const goodZxid = await deletedQueue(zk, 'v'.repeat(600));
    const attempt = await attemptOf(world, goodZxid, { command: 'undo' });
    const { badZxid } = attempt.job;
    const folder = new MemoryFolder();
    const run = (mode: Run['mode'], replies: number) => {
      let left = replies;
      return new SubtreeCommand(world, attempt, folder, mode).execute((step) => {
        if (step === 'reply' && --left === 0) throw new ConnectionLossError();
      });
    };
    await run('begin', 4);
    await run('resume', 4);
    assert.ok((folder.readJournal()?.planCount ?? 0) > 5);
    await run('resume', Infinity);

    const source = await world.leaderFiles();
    const query = { paths: selectSubtree('/app'), afterZxid: badZxid, newestFirst: true };
    const rows = await Array.fromAsync(foldChanges(revisions(await LogSearch.open(source), query)));
    const [row, ...others] = rows;
    assert.ok(isFold(row) && others.length === 0);
    assert.equal(changeIdOf(row).sessions?.length, 3);
    const settings = { tree: clientLiveTree(zk, 1024), scratch: memoryScratch(), raise: true };
    const undo = await planUndo(source, settings.scratch, changeIdOf(row));
    const { report } = await checkRepair({ ...settings, listedCharactersMax: 0 }, undo);
    assert.deepEqual([report.counts.delete, report.totals?.skipped], [13, 0]);
  }));

test('a roll-back gives no temporary ACL to the root of a curtain whose value it skips', () =>
  runScript(async (world) => {
    const { zk } = world.operator;
    const aclFor = (id: string) => [
      { perms: 31, scheme: 'ip', id: '10.0.0.0/24' },
      { perms: 1, scheme: 'ip', id },
    ];
    const goodZxid = await deletedQueue(zk, 'v'.repeat(600), () =>
      zk.setAcl('/app', aclFor('10.2.0.1')),
    );
    await zk.create('/app', 'wrong', { acl: aclFor('10.2.0.2') });
    const attempt = await attemptOf(world, goodZxid, {
      command: 'restore',
      acl: true,
      curtain: true,
    });
    const folder = new MemoryFolder();
    const begun = new SubtreeCommand(world, attempt, folder, 'begin');
    let replies = 0;
    await begun.execute((step) => {
      if (step === 'reply' && ++replies === begun.run.parts) throw new ConnectionLossError();
    });
    assert.ok((folder.readJournal()?.planCount ?? 0) > 5);
    await zk.setData('/app', 'newer');
    const back = new SubtreeCommand(world, attempt, folder, 'rollBack');
    await back.execute(() => {});
    assert.deepEqual(new Set(back.run.result?.skipped), new Set(['/app']));
    await zk.sync();
    assert.deepEqual((await zk.getAcl('/app')).acl, aclFor('10.2.0.1'));
  }));
