import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { asZxid, formatZxid } from '@meerkat/protocol';
import { untilLogged } from '../../support/archive/edited-tree.ts';
import { meerkat, printedOptions, refusal } from '../../support/archive/restore-commands.ts';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { javaArguments } from '../../support/java-programs.ts';
import { Partner } from '../../support/partner.ts';
import { programsDirectory, temporaryDirectory } from '../../support/paths.ts';
import { peerTest, pythonPath } from '../../support/peers.ts';
import { inTime } from '../../support/until.ts';

/** A member can apply a transaction before its own log has it. */
async function untilAllLogged(ensemble: Ensemble): Promise<void> {
  const zxid = asZxid(await ensemble.untilEqual());
  for (const { dataDirectory } of ensemble.members) await untilLogged(dataDirectory, zxid);
}

/** Starts three members, backs up a good value, and then pushes a bad one. */
async function setUp(t: TestContext) {
  const config = { reconfigEnabled: 'true', syncLimit: 60, initLimit: 60 };
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'], config });
  const file = (id: number) => ensemble.member(id).configPath;
  const store = join(temporaryDirectory('restore'), 'store');
  await ensemble.start();
  const good = await withClient(ensemble.member(1), async (zk) => {
    await zk.create('/app');
    await zk.create('/app/lock', '', { mode: 'ephemeral' });
    const { mzxid } = await zk.setData('/app', 'good');
    await untilAllLogged(ensemble);
    await meerkat('backup', 'now', file(1), '--store', store);
    await zk.setData('/app', 'bad');
    return formatZxid(Number(mzxid));
  });
  const valueOn = (id: number) =>
    withClient(ensemble.member(id), async (zk) => (await zk.getData('/app')).text);
  return { ensemble, file, store, valueOn, toGood: ['--source', store, '--at', good, '--apply'] };
}

peerTest(
  'after each of two restores, kazoo, Curator and Java clients hear "expired" and work again',
  ['java', 'javac', 'curator', 'kazoo'],
  async (t) => {
    const { ensemble, file, store, valueOn, toGood } = await setUp(t);
    const nextNumber = () =>
      withClient(ensemble, (zk) => zk.create('/app/n', '', { mode: 'persistentSequential' }));
    const restoreAll = async (options: string[], clients: Partner[]) => {
      const lastNumber = await nextNumber();
      await untilAllLogged(ensemble);
      await ensemble.kill();
      const others = printedOptions(await meerkat('restore', file(1), ...options));
      assert.match(await meerkat('restore', file(2), ...others), /Do NOT start .* On server 3:/);
      assert.match(await meerkat('restore', file(3), ...others), /All 3 voters are ready/);
      await ensemble.start();
      await inTime('the clients return', Promise.all(clients.map((each) => each.ask('wait'))));
      assert.ok((await nextNumber()) > lastNumber);
    };
    const java = [...(await javaArguments('ReturningClients', 'curator')), ensemble.connectString];
    const kazoo = [join(programsDirectory, 'kazoo_returning.py'), ensemble.connectString];
    await Partner.with('java', java, (javaClients) =>
      Partner.with(pythonPath, kazoo, async (kazooClient) => {
        await restoreAll(toGood, [javaClients, kazooClient]);
        assert.equal(await valueOn(2), 'good');
        assert.equal(await withClient(ensemble, (zk) => zk.exists('/app/lock')), null);
        ensemble.member(3).target = 'java';
        await restoreAll(['--source', store, '--back', '--apply'], [javaClients, kazooClient]);
        assert.equal(await valueOn(3), 'bad');
      }),
    );
    assert.doesNotMatch(ensemble.member(3).log, /digest mismatch|Digests are not matching/i);
    // A follower that has joined late may lack the first transactions of the epoch.
    const { id } = await ensemble.leader();
    for (const verb of ['join', 'now']) await meerkat('backup', verb, file(id), '--store', store);
    assert.match(
      await meerkat('backup', 'drill', '--store', store),
      /full backup 0xc[89a-f]0.*every digest equal/,
    );
    assert.match(
      await refusal('restore', file(2), '--source', store, '--as', 'r100'),
      /newest restore is r200/,
    );
  },
  { timeoutMs: 300_000 },
);

peerTest(
  'one restored member stays out of a living ensemble, and two win against an old disk',
  [],
  async (t) => {
    const { ensemble, file, valueOn, toGood } = await setUp(t);
    const [first, third] = [ensemble.member(1), ensemble.member(3)];
    await untilAllLogged(ensemble);
    await first.kill();
    await ensemble.leader();
    await ensemble.untilServing();
    assert.match(await refusal('restore', file(1), ...toGood), /server [23] is leading/);
    const others = printedOptions(await meerkat('restore', file(1), ...toGood, '--ignore-running'));
    first.start();
    await first.until('refuses', async () => first.log.includes('was restored into epoch 100'));
    assert.equal(await first.mode(), 'none');
    assert.deepEqual([await valueOn(2), await valueOn(3)], ['bad', 'bad']);

    await ensemble.kill();
    const proposed = `${file(2)}.dynamic.next`;
    writeFileSync(proposed, 'server.7=127.0.0.1:1:2\nversion=ff00000000');
    await meerkat('restore', file(2), ...others);
    assert.ok(!existsSync(proposed));
    for (const id of [1, 2]) ensemble.member(id).start();
    await ensemble.untilServing();
    await ensemble.start();
    assert.equal(await valueOn(3), 'good');
    assert.match(
      (await withClient(third, (zk) => zk.getData('/zookeeper/config'))).text,
      /version=6400000000$/,
    );
  },
  { timeoutMs: 300_000 },
);
