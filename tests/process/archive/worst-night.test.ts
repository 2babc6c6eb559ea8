import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { creatorAllAcl } from '@meerkat/client';
import { adminKeys } from '../../support/admin/admin-servers.ts';
import { backup } from '../../support/archive/backup-commands.ts';
import { EditedTree, untilLogged } from '../../support/archive/edited-tree.ts';
import { runProgramOk } from '../../support/child-processes.ts';
import { digestId } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { scriptsOf } from '../../support/guides.ts';
import { temporaryDirectory } from '../../support/paths.ts';
import { freePort } from '../../support/ports.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { meerkatPath } from '../../support/shipped-command.ts';
import { assertShows, outputOf } from '../../support/shown-output.ts';

const scripts = scriptsOf('guides/recovery.md');

/** Follows sections of the manual on plain members, as a user without a home directory. */
class Reader {
  readonly #blocks: string[];
  readonly #signIn: string;
  readonly #env: Record<string, string> = {
    HOME: '/dev/null/none',
    XDG_STATE_HOME: '',
    TMPDIR: temporaryDirectory('night'),
  };

  constructor(headings: readonly string[], adminUrl = '') {
    this.#env.MEERKAT_ADMIN_URL = adminUrl;
    const blocks = headings.flatMap((heading) =>
      [...scripts].flatMap(([key, script]) => (key.startsWith(`${heading} `) ? script : [])),
    );
    this.#signIn = blocks[0]?.startsWith('export') ? (blocks.shift() ?? '') : '';
    // These members have no service, and no key that names their store.
    this.#blocks = blocks.map((block) =>
      block
        .replaceAll(/--at 2026\S+/g, '--at latest --source /mnt/store')
        .replaceAll('undo subtree', '$& --source zoo.cfg')
        .replace('--as', '--source /mnt/store --as'),
    );
  }

  get unreadBlocks(): number {
    return this.#blocks.length;
  }

  /** Runs the next block on each member, with `value` as its zxid or store. Returns the output. */
  async runNext(members: readonly ServerProcess[], value = ''): Promise<string> {
    const block =
      this.#blocks.shift()?.replaceAll(/0x\w+|s3:\S+|\/mnt\/\S+/g, `'${value}'`) ??
      assert.fail('the page has ended');
    const start = `meerkat() { '${process.execPath}' '${meerkatPath}' "$@"; }\n${this.#signIn}`;
    let output = '';
    for (const { connectString, directory } of members) {
      const script = (start + block).replaceAll('zk1:2181', connectString);
      // As in a container, these variables name the member.
      const env = { ...this.#env, ZOO_CONF_DIR: directory, ZOO_DATA_DIR: directory };
      output += (await runProgramOk('sh', ['-ec', script], { cwd: directory, env })).stdout;
    }
    return output;
  }
}

/** Compares an output with an example in a section of the guide, and returns that output. */
function shown(output: string, heading: string, index = 0): string {
  assertShows(outputOf('guides/recovery.md', heading, index), output);
  return output;
}

/** Returns the first zxid in the line that has a text. */
function zxidBeside(text: string, output: string): string {
  return (
    output
      .split('\n')
      .find((line) => line.includes(text))
      ?.match(/0x\w+/)?.[0] ?? assert.fail(output)
  );
}

test('one command backs up a server, and one restores it on an empty disk', async (t) => {
  const server = await ServerProcess.start({ target: 'meerkat' });
  t.after(() => server.kill());
  const reader = new Reader(['A standalone server']);
  const store = temporaryDirectory('store');
  await using app = await EditedTree.open(server, 'deploy:d');
  await app.zk.create('/app/config', 'kept', { parents: 'persistent' });
  const before = await app.dump('/app');
  await app.zk.close();

  await reader.runNext([server], store);
  await server.kill();
  server.wipe();
  rmSync(join(server.dataDirectory, 'backup.id'));
  await reader.runNext([server], store);
  server.start();
  await server.untilServing();
  await using returned = await EditedTree.open(server, 'deploy:d');
  assert.deepEqual(await returned.dump('/app'), before);
  assert.equal(reader.unreadBlocks, 0);
});

test('the commands for the worst night bring back a subtree, a value, and the ensemble', async (t) => {
  const config = {
    'DigestAuthenticationProvider.superDigest': digestId('super:secret'),
    syncLimit: 60,
    initLimit: 60,
  };
  const adminPort = await freePort();
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'meerkat'],
    config,
    memberOptions: (id) => ({ config: id === 1 ? adminKeys(adminPort) : {} }),
  });
  // The files of a late member begin with a snapshot from the leader, which does not record its
  // end.
  for (const id of [2, 3]) ensemble.member(id).start();
  await ensemble.untilServing();
  await ensemble.start();
  const first = ensemble.member(1);
  const headings = [
    'Sign in',
    'Undo a deletion',
    'Undo a wrong value',
    "Read a store or a member's files",
    'Return a subtree to an earlier time',
    'Go back to an earlier time',
  ];
  const reader = new Reader(headings, `http://127.0.0.1:${adminPort}`);
  await using app = await EditedTree.open(first, 'deploy:d');
  const { zk } = app;

  for (const data of ['a', 'b', 'c']) {
    await zk.create('/billing/jobs/job-', data, {
      mode: 'persistentSequential',
      parents: 'persistent',
      acl: creatorAllAcl,
    });
  }
  const billing = await app.dump('/billing');
  await zk.deleteTree('/billing');
  shown(await reader.runNext([first]), 'Undo a deletion');
  assert.deepEqual(await app.dump('/billing'), billing);
  const deletions = shown(await reader.runNext([first]), 'Undo a deletion', 1);
  const deletionZxid = zxidBeside('deleted /billing and', deletions);

  await zk.create('/app/config', '{"max":40,"log":"info"}', { parents: 'persistent' });
  await zk.setData('/app/config', '{"max":4000,"log":"info"}');
  await zk.setData('/app/config', '{"max":4000,"log":"debug"}');
  await untilLogged(first.dataDirectory, app.zxid);
  const changes = shown(await reader.runNext([first]), 'Undo a wrong value');
  shown(await reader.runNext([first], zxidBeside('40 -> 4000', changes)), 'Undo a wrong value', 1);
  assert.equal((await zk.getData('/app/config')).text, '{"max":40,"log":"debug"}');
  assert.match(await reader.runNext([first]), /max: 4000 -> 40\nZXID .*the state at/s);

  await zk.setData('/billing/jobs/job-0000000000', 'changed');
  await zk.delete('/billing/jobs/job-0000000001');
  await untilLogged(first.dataDirectory, app.zxid);
  shown(await reader.runNext([first], deletionZxid), 'Return a subtree to an earlier time');
  assert.deepEqual(await app.dump('/billing'), billing);

  for (const member of ensemble.members) {
    const history = [meerkatPath, 'history', '-r', '/', '--source', member.configPath];
    await untilLogged(member.dataDirectory, app.zxid);
    const { stderr } = await runProgramOk(process.execPath, history);
    assert.doesNotMatch(stderr, /has no transactions before/);
  }

  const store = temporaryDirectory('store');
  await zk.close();
  await backup(['now', first.configPath, '--store', store]);
  await ensemble.kill();
  for (const member of ensemble.members) {
    member.wipe();
    rmSync(join(member.dataDirectory, 'backup.id'), { force: true });
  }
  const restored = shown(await reader.runNext([first], store), 'Go back to an earlier time');
  assert.match(restored, /--as r100 --apply/);
  assert.match(await reader.runNext(ensemble.members.slice(1), store), /All 3 voters are ready/);
  await ensemble.start();
  await backup(['now', ensemble.member(2).configPath]);
  await using returned = await EditedTree.open(ensemble.member(3), 'deploy:d');
  assert.deepEqual(await returned.dump('/billing'), billing);
  assert.equal(reader.unreadBlocks, 0);
});

test('the commands for a lost majority continue from the last member, and discard data', async (t) => {
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'] });
  await ensemble.start();
  const [one, two, three] = [ensemble.member(1), ensemble.member(2), ensemble.member(3)];
  const reader = new Reader(['A majority has lost its disks', 'Discard the data of a member']);
  await using app = await EditedTree.open(one, 'deploy:d');
  await app.zk.create('/app/config', 'kept', { parents: 'persistent' });
  const before = await app.dump('/app');
  await app.zk.close();
  await ensemble.untilEqual();
  await ensemble.kill();

  for (const member of [two, three]) member.wipe();
  // Step 1. An empty majority that cannot hear this member begins another history.
  const earlier = one.log.length;
  one.start();
  await one.until('it can be heard', async () => one.log.includes('port is open', earlier));
  for (const member of [two, three]) member.start();
  await one.until('it waits', async () => /servers 2, 3 have lost the data/.test(one.log));
  await assert.rejects(reader.runNext([one]), /has no leader: .*lost the data/);
  await reader.runNext([one]);
  await ensemble.untilServing();
  await two.kill();
  assert.match(await reader.runNext([two]), /server 2 sets its files aside/);
  two.start();
  await two.untilServing();
  assert.ok(existsSync(join(two.dataDirectory, 'version-2.replaced-1')));
  await using returned = await EditedTree.open(two, 'deploy:d');
  assert.deepEqual(await returned.dump('/app'), before);
  assert.equal(reader.unreadBlocks, 0);
});
