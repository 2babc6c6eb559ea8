import assert from 'node:assert/strict';
import test from 'node:test';
import { ConnectionLossError, openAcl, type ZooKeeper } from '@meerkat/client/browser';
import { asZxid, Perms } from '@meerkat/protocol';
import { type Journal, storedPlan } from '@meerkat/subtree';
import type { Step } from './command.ts';
import type { Attempt, Job, Run } from './job.ts';
import { MemoryFolder } from './memory-folder.ts';
import { runScript } from './run-script.ts';
import { SubtreeCommand } from './subtree-command.ts';
import type { SubtreeWorld } from './subtree-world.ts';

/** A restore of `/app`, one run after the other. */
class Script {
  readonly folder = new MemoryFolder();
  readonly world: SubtreeWorld;
  #attempt: Attempt | undefined;

  constructor(world: SubtreeWorld) {
    this.world = world;
  }

  /** The client of an application. */
  get zk(): ZooKeeper {
    return this.world.operator.zk;
  }

  /** Creates znodes that take a part each. */
  async create(...paths: string[]): Promise<void> {
    for (const path of paths) await this.zk.create(path, large(path));
  }

  /** The restore returns to the state before `damage`. */
  async accident(damage: () => Promise<unknown>, options: Partial<Job> = {}): Promise<void> {
    const goodZxid = asZxid(Number(this.zk.lastZxid));
    await damage();
    this.#attempt = this.world.beginAttempt({
      command: 'restore',
      path: '/app',
      goodZxid,
      badZxid: asZxid(Number(this.zk.lastZxid)),
      source: await this.world.leaderFiles(),
      acl: false,
      deleteExtra: true,
      curtain: false,
      raise: true,
      isSuperuser: false,
      maxBuffer: 1024,
      ...options,
    });
  }

  /** Runs the command, and calls `action` at a step of a part, which is counted from 1. */
  async run(mode: Run['mode'], at?: readonly [Step, number], action = lose): Promise<Run> {
    const command = new SubtreeCommand(this.world, this.#attempt as Attempt, this.folder, mode);
    let count = 0;
    await command.execute((step) => {
      if (step === at?.[0] && ++count === at[1]) action();
    });
    if (at !== undefined) assert.ok(count >= at[1], `the command reaches ${at.join(' ')}`);
    return command.run;
  }

  /** Runs the command to its end, and returns the znodes that it has skipped. */
  async finish(mode: Run['mode']): Promise<readonly string[] | undefined> {
    const { result, error } = await this.run(mode);
    assert.equal(error, null);
    return result?.skipped;
  }

  /** The children of `/app`. */
  async names(): Promise<string[]> {
    await this.zk.sync();
    return (await this.zk.getChildren('/app')).sort();
  }
}

function scripted(name: string, body: (script: Script) => Promise<void>): void {
  test(name, () => runScript((world) => body(new Script(world))));
}

function large(text: string): string {
  return text.padEnd(600, '.');
}

function lose(): void {
  throw new ConnectionLossError();
}

/** The plan has a part for each of the three items. */
async function emptiedQueue(script: Script): Promise<void> {
  const items = ['/app/a', '/app/b', '/app/c'];
  await script.create('/app', ...items);
  await script.accident(() => Promise.all(items.map((item) => script.zk.delete(item))));
}

/** The plan has three parts: one changes `a`, one `b`, and one `c` and deletes `x` and `y`. */
async function wrongValues(script: Script, options: Partial<Job> = {}): Promise<void> {
  await script.create('/app', '/app/a', '/app/b', '/app/c');
  await script.accident(async () => {
    for (const name of 'abc') await script.zk.setData(`/app/${name}`, `wrong ${name}`);
    await script.create('/app/x', '/app/y');
  }, options);
}

scripted('a resume does not create a consumed item again after a lost reply', async (script) => {
  await emptiedQueue(script);
  await script.run('begin', ['reply', 2]);
  await script.zk.delete('/app/b');
  assert.deepEqual(await script.finish('resume'), []);
  assert.deepEqual(await script.names(), ['a', 'c']);
});

for (const [clients, work] of [
  ['consumers', (script: Script) => script.zk.delete('/app/a')],
  ['producers', (script: Script) => script.create('/app/new')],
] as const) {
  scripted(`a resume repeats a lost request although ${clients} use the parent`, async (script) => {
    await emptiedQueue(script);
    await script.run('begin', ['request', 2]);
    await work(script);
    assert.deepEqual(await script.finish('resume'), []);
    assert.ok((await script.names()).includes('b'));
  });
}

/** The value leaves no room in its request for a write to the progress znode. */
function huge(text: string): string {
  return text.padEnd(860, '.');
}

/** The plan has a part for each of three huge values, which it creates or sets. */
async function hugeValues(script: Script, damage: (path: string) => Promise<unknown>) {
  const items = ['/app/a', '/app/b', '/app/c'];
  await script.create('/app');
  for (const item of items) await script.zk.create(item, huge(item));
  await script.accident(() => Promise.all(items.map(damage)));
}

for (const at of [
  ['reply', 1],
  ['request', 2],
] as const) {
  for (const [name, damage] of [
    ['deleted', (zk: ZooKeeper) => zk.delete('/app/a')],
    ['replaced', (zk: ZooKeeper) => zk.setData('/app/a', 'wrong'.padEnd(985, '.'))],
  ] as const) {
    scripted(
      `a roll-back finds the first half of a ${name} value that fills a request, after a lost ${at[0]}`,
      async (script) => {
        await script.create('/app');
        await script.zk.create('/app/a');
        for (let i = 0; i < 5; i++) await script.zk.setData('/app/a', 'good'.padEnd(985, '.'));
        await script.accident(
          async () => {
            await script.zk.delete('/app/a');
            await script.zk.create('/app/a');
            await damage(script.zk);
          },
          { isSuperuser: true },
        );
        const valueOf = async () => (await script.zk.getData('/app/a').catch(() => null))?.data;
        const before = await valueOf();
        await script.run('begin', at);
        await script.zk.sync();
        assert.equal(await valueOf(), null);
        assert.deepEqual(await script.finish('rollBack'), []);
        await script.zk.sync();
        assert.deepEqual(await valueOf(), before);
      },
    );
  }
}

scripted('a resume does not create a consumed huge item again', async (script) => {
  await hugeValues(script, (path) => script.zk.delete(path));
  await script.run('begin', ['reply', 2]);
  assert.equal(script.folder.readJournal()?.progress.sentinel, undefined);
  await script.zk.delete('/app/b');
  assert.deepEqual(await script.finish('resume'), ['/app/b']);
  assert.deepEqual(await script.names(), ['a', 'c']);
});

scripted('a resume does not set a huge value again that a client has set back', async (script) => {
  await hugeValues(script, (path) => script.zk.setData(path, 'wrong'));
  await script.run('begin', ['reply', 2]);
  assert.equal(script.folder.readJournal()?.progress.sentinel, undefined);
  await script.zk.setData('/app/b', 'wrong');
  assert.deepEqual(await script.finish('resume'), ['/app/b']);
  assert.equal((await script.zk.getData('/app/b')).data?.length, 'wrong'.length);
});

for (const step of ['request', 'reply'] as const) {
  scripted(`a resume completes huge values after a lost ${step}`, async (script) => {
    await hugeValues(script, (path) => script.zk.delete(path));
    await script.run('begin', [step, 2]);
    await script.create('/app/new');
    assert.deepEqual(await script.finish('resume'), []);
    assert.deepEqual(await script.names(), ['a', 'b', 'c', 'new']);
  });

  scripted(`a roll-back deletes huge values after a lost ${step}`, async (script) => {
    await hugeValues(script, (path) => script.zk.delete(path));
    await script.run('begin', [step, 2]);
    assert.deepEqual(await script.finish('rollBack'), []);
    assert.deepEqual(await script.names(), []);
  });
}

scripted('a resume reports the znodes that an interrupted resume has skipped', async (script) => {
  await wrongValues(script);
  await script.run('begin', ['request', 1]);
  await script.zk.setData('/app/a', 'newer');
  await script.run('resume', ['request', 2]);
  assert.deepEqual(await script.finish('resume'), ['/app/a']);
});

scripted('a resume reports a znode that a part without a sentinel has left out', async (script) => {
  await wrongValues(script);
  await script.run('begin', ['request', 1]);
  await script.zk.setData('/app/a', 'newer');
  await script.run('resume', ['reply', 1]);
  // The first journals have neither a sentinel nor baselines.
  const journal = script.folder.readJournal() as Journal;
  journal.save({ ...journal.progress, sentinel: undefined });
  assert.deepEqual(await script.finish('resume'), ['/app/a']);
});

scripted(
  'a restore stops at a znode that was replaced by one with the same version',
  async (script) => {
    const { zk } = script;
    const replace = (): Promise<unknown> =>
      Promise.all([zk.delete('/app/c'), zk.create('/app/c'), zk.setData('/app/c', 'newer')]);
    await wrongValues(script);
    const { error } = await script.run('begin', ['reply', 1], () => void replace());
    assert.notEqual(error, null);
    assert.deepEqual(await script.finish('resume'), ['/app/c']);
    assert.equal((await zk.getData('/app/c')).text, 'newer');
  },
);

scripted('a roll-back keeps a deletion that a lost request would have made too', async (script) => {
  await wrongValues(script);
  await script.run('begin', ['request', 3]);
  await script.zk.delete('/app/x');
  assert.deepEqual(await script.finish('rollBack'), []);
  assert.deepEqual(await script.names(), ['a', 'b', 'c', 'y']);
});

scripted('a roll-back keeps a deletion that a resume has found done', async (script) => {
  await wrongValues(script);
  await script.run('begin', ['request', 2]);
  await script.zk.delete('/app/y');
  await script.run('resume', ['reply', 2]);
  assert.deepEqual(await script.finish('rollBack'), []);
  assert.deepEqual(await script.names(), ['a', 'b', 'c', 'x']);
});

scripted('an interrupted roll-back does not create a consumed item again', async (script) => {
  await wrongValues(script);
  await script.run('begin', ['reply', 3]);
  await script.run('rollBack', ['request', 2]);
  await script.zk.delete('/app/x');
  assert.deepEqual(await script.finish('rollBack'), []);
  assert.deepEqual(await script.names(), ['a', 'b', 'c', 'y']);
});

/** A follower holds a part back until the command has failed, and its plan is rolled back. */
async function rollBackBeforePart(script: Script, part: number): Promise<void> {
  const { world } = script;
  const { fabric, operator } = world;
  const [leader, slow] = ['leading', 'following'].map((role) => {
    return world.members.find((member) => member.role === role);
  });
  assert.ok(leader !== undefined && slow !== undefined);
  world.servers = [slow];
  const first = await script.run('begin', ['request', part], () => {
    fabric.setSlow(slow.host, leader.host, 1500);
    world.after(50, () => fabric.cutAllOf(operator.host));
  });
  assert.match(first.error ?? '', /CONNECTIONLOSS/);
  world.servers = [leader];
  assert.deepEqual(await script.finish('rollBack'), []);
  await operator.sleep(2500);
}

scripted('a part that a follower holds back is not written after the roll-back', async (script) => {
  await emptiedQueue(script);
  await rollBackBeforePart(script, 1);
  assert.deepEqual(script.world.truth.children('/app'), []);
});

// A setACL cannot depend on the progress znode, so only the end of its session stops it.
scripted('an ACL that a follower holds back is not set after the roll-back', async (script) => {
  const { zk } = script;
  const acl = [...openAcl, { perms: Perms.write, scheme: 'ip', id: '10.1.0.1' }];
  await script.create('/app', '/app/a');
  const damage = () => Promise.all([zk.delete('/app/a'), zk.setAcl('/app', acl)]);
  await script.accident(damage, { acl: true });
  await rollBackBeforePart(script, 2);
  assert.equal(
    script.world.history.transactions().filter(({ changes }) => changes[0]?.type === 'setAcl')
      .length,
    1,
  );
});

scripted('a resume raises the ACL versions of the znodes of earlier runs', async (script) => {
  const { zk } = script;
  await script.create('/app', '/app/a');
  for (let i = 0; i < 3; i++) await zk.setAcl('/app', openAcl);
  await script.accident(() => zk.deleteTree('/app'), { acl: true });
  await script.run('begin', ['request', 2]);
  assert.deepEqual(await script.finish('resume'), []);
  await zk.sync();
  assert.equal((await zk.exists('/app'))?.aversion, 3);
});

scripted('a write behind the curtain is not taken for that of a lost request', async (script) => {
  const { zk } = script;
  await script.create('/app', '/app/a');
  await script.accident(
    async () => {
      await zk.setData('/app', 'wrong');
      await zk.delete('/app/a');
      await script.create('/app/x');
    },
    { curtain: true },
  );
  // The curtain, the create of `a`, and then the root's data with the deletion of `x`.
  await script.run('begin', ['request', 3]);
  await zk.setData('/app', 'newer');
  assert.deepEqual(await script.finish('rollBack'), []);
  await zk.sync();
  assert.equal((await zk.getData('/app')).text, 'newer');
});

for (const [mode, step] of [
  ['resume', 'reply'],
  ['rollBack', 'reply'],
  ['rollBack', 'request'],
] as const) {
  scripted(
    `a ${mode} keeps a write behind the curtain after the lost ${step} of a huge value`,
    async (script) => {
      const { zk } = script;
      await zk.create('/app', huge('/app'));
      await script.create('/app/a');
      const damage = () => Promise.all([zk.setData('/app', 'wrong'), zk.delete('/app/a')]);
      await script.accident(damage, { curtain: true });
      // The curtain, the create of `a`, and then the root's data.
      await script.run('begin', [step, 3]);
      assert.ok(script.folder.readJournal()?.progress.baselines?.has('/app'));
      await zk.setData('/app', 'newer');
      assert.deepEqual(await script.finish(mode), ['/app']);
      await zk.sync();
      assert.equal((await zk.getData('/app')).text, 'newer');
    },
  );
}

scripted('a roll-back takes a huge value back, unless a client wrote it too', async (script) => {
  await hugeValues(script, (path) => script.zk.setData(path, 'wrong'));
  await script.run('begin', ['reply', 1]);
  await script.run('resume', ['reply', 1]);
  await script.zk.setData('/app/b', huge('/app/b'));
  assert.deepEqual(await script.finish('rollBack'), ['/app/b']);
  await script.zk.sync();
  assert.equal((await script.zk.getData('/app/a')).text, 'wrong');
  assert.equal((await script.zk.getData('/app/b')).text, huge('/app/b'));
});

/** Another client replaces `/app`. Then a resume closes the curtain, and is interrupted. */
async function replaceRootAndHideIt(script: Script): Promise<void> {
  await script.zk.deleteTree('/app');
  await script.zk.create('/app', 'newer');
  await script.run('resume', ['request', 2]);
}

scripted('a resume keeps the data of a replaced root behind the curtain', async (script) => {
  const { zk } = script;
  await script.create('/app', '/app/a', '/app/b');
  await script.accident(
    async () => {
      await zk.deleteTree('/app');
      await zk.create('/app', 'wrong');
    },
    { curtain: true },
  );
  await script.run('begin', ['request', 1]);
  await replaceRootAndHideIt(script);
  assert.deepEqual(await script.finish('resume'), ['/app']);
  assert.deepEqual(await script.names(), ['a', 'b']);
  assert.equal((await zk.getData('/app')).text, 'newer');
});

/** The plan creates `/app` closed, and then each child in a part of its own. */
async function deletedRoot(script: Script): Promise<void> {
  await script.create('/app', '/app/a', '/app/b', '/app/c');
  await script.accident(() => script.zk.deleteTree('/app'), { curtain: true });
}

for (const at of [
  ['reply', 1],
  ['request', 2],
] as const) {
  scripted(`a roll-back keeps a replaced, hidden root after a lost ${at[0]}`, async (script) => {
    await deletedRoot(script);
    await script.run('begin', at);
    await replaceRootAndHideIt(script);
    assert.deepEqual(await script.finish('rollBack'), ['/app']);
    assert.deepEqual(await script.names(), []);
    assert.equal((await script.zk.getData('/app')).text, 'newer');
  });
}

scripted('a roll-back keeps a root that was replaced with the closed ACL', async (script) => {
  const { zk } = script;
  await deletedRoot(script);
  await script.run('begin', ['request', 2]);
  await zk.sync();
  const { acl } = await zk.getAcl('/app');
  await zk.delete('/app');
  await zk.create('/app', 'newer', { acl });
  assert.deepEqual(await script.finish('rollBack'), ['/app']);
  await zk.sync();
  assert.equal((await zk.getData('/app')).text, 'newer');
});

scripted('a roll-back deletes its root although the curtain was opened by hand', async (script) => {
  const { zk } = script;
  await deletedRoot(script);
  await script.run('begin', ['request', 2]);
  await zk.setAcl('/app', openAcl);
  await script.run('resume', ['request', 2]);
  assert.deepEqual(await script.finish('rollBack'), []);
  await zk.sync();
  assert.equal(await zk.exists('/app'), null);
});

scripted('a resume writes the hidden root of a journal without czxids', async (script) => {
  const { zk } = script;
  await script.create('/app', '/app/a');
  const damage = () => Promise.all([zk.setData('/app', 'wrong'), zk.delete('/app/a')]);
  await script.accident(damage, { curtain: true });
  await script.run('begin', ['request', 2]);
  const { plan, progress } = script.folder.readJournal() as Journal;
  for (const znode of plan.present.values()) Object.assign(znode, { czxid: undefined });
  script.folder.writePlan(0, storedPlan(plan));
  script.folder.writeProgress(0, { ...progress, zxids: undefined });
  assert.deepEqual(await script.finish('resume'), []);
  await zk.sync();
  assert.equal((await zk.getData('/app')).text, large('/app'));
});

scripted('a znode that is created again with the expected version stops a plan', async (script) => {
  const { zk } = script;
  await wrongValues(script);
  const { error } = await script.run('begin', ['request', 1], () => {
    void zk.multi([
      { op: 'delete', path: '/app/x' },
      { op: 'create', path: '/app/x', data: 'newer' },
    ]);
  });
  assert.match(error ?? '', /Cannot write \/app\/x: it has changed since the plan/);
  assert.deepEqual(await script.finish('resume'), ['/app/x']);
  assert.deepEqual(await script.names(), ['a', 'b', 'c', 'x']);
});

for (const [mode, names] of [
  ['resume', ['a', 'b', 'c']],
  ['rollBack', []],
] as const) {
  for (const step of ['request', 'reply'] as const) {
    scripted(
      `the journal of an earlier release allows a ${mode} after a lost ${step}`,
      async (script) => {
        await emptiedQueue(script);
        await script.run('begin', [step, 2]);
        const journal = script.folder.readJournal() as Journal;
        const { written, sent, isRollingBack, place } = journal.progress;
        await script.zk.delete(place?.path ?? assert.fail());
        journal.save({ written, sent, isRollingBack });
        assert.deepEqual(await script.finish(mode), []);
        assert.deepEqual(await script.names(), names);
      },
    );
  }
}

scripted('a znode that is replaced while its part is under way stops a plan', async (script) => {
  await wrongValues(script);
  const { fabric, members, operator, clients } = script.world;
  const other = clients.find((each) => each !== operator) ?? assert.fail();
  const { error } = await script.run('begin', ['request', 3], () => {
    for (const { host } of members) fabric.setSlow(operator.host, host, 300);
    void other.zk.multi([
      { op: 'delete', path: '/app/x' },
      { op: 'create', path: '/app/x', data: 'newer' },
    ]);
  });
  assert.match(error ?? '', /Cannot write \/app\/x: it has changed since the plan/);
  assert.deepEqual(await script.finish('resume'), ['/app/x']);
  assert.equal((await script.zk.getData('/app/x')).text, 'newer');
});

scripted('a roll-back keeps a write that a lost request would have made too', async (script) => {
  await wrongValues(script);
  await script.run('begin', ['request', 2]);
  await script.zk.setData('/app/b', large('/app/b'));
  assert.deepEqual(await script.finish('rollBack'), []);
  assert.equal((await script.zk.getData('/app/b')).text, large('/app/b'));
});

scripted('a resume does not delete a znode that has got another ACL', async (script) => {
  await wrongValues(script);
  await script.run('begin', ['request', 2]);
  await script.zk.setAcl(
    '/app/x',
    openAcl.map((entry) => ({ ...entry, perms: Perms.all & ~Perms.admin })),
  );
  assert.deepEqual(await script.finish('resume'), ['/app/x']);
  assert.deepEqual(await script.names(), ['a', 'b', 'c', 'x']);
});
