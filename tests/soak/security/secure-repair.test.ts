import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { RunningProgram } from '../../support/running-program.ts';
import { InitEnsemble } from '../../support/security/init-ensemble.ts';
import { until } from '../../support/until.ts';

test('a secure ensemble waits beside a damaged historyId, until accept-loss on the intact voter', async (t) => {
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start();
  const before = await ensemble.connect('orders', 1);
  await before.create('/before');
  await before.close();
  await Promise.all([...ensemble.members.values()].map((member) => member.close()));
  writeFileSync(join(ensemble.machine(2), 'data/version-2/historyId'), 'damaged');

  const [one, two] = [1, 2].map((id) => {
    const member = new RunningProgram(['server', 'zoo.cfg'], ensemble.machine(id));
    ensemble.members.set(id, member);
    return member;
  });
  await one?.printed(/server 2 has lost the data.*waits for server 3/);
  await two?.printed(/historyId is damaged.*accept-loss.* on server 1/);
  const inVain = await runMeerkatOk(['accept-loss', 'zoo.cfg'], { cwd: ensemble.machine(2) });
  assert.match(inVain.stdout, /If a voter has an intact historyId, .* refuses this tree/);
  const earlier = one?.output.length;
  await until(
    'it still waits',
    () => one?.output.includes('has had no leader for', earlier) ?? false,
  );
  assert.doesNotMatch(`${one?.output}${two?.output}`, /serves clients/);

  await runMeerkatOk(['accept-loss', 'zoo.cfg'], { cwd: ensemble.machine(1) });
  await two?.printed(/serves clients/);
  await (await ensemble.connect('orders', 2)).create('/before/after');
  await ensemble.restart(3);
  const zk = await ensemble.connect('orders', 3);
  assert.deepEqual(await zk.getChildren('/before'), ['after']);
});

test('a secure ensemble with acceptLossAutomatically goes on beside an empty voter', async (t) => {
  const ensemble = new InitEnsemble();
  t.after(() => ensemble.close());
  await ensemble.start('acceptLossAutomatically=true\n');
  await (await ensemble.connect('orders', 1)).create('/before');
  await Promise.all([...ensemble.members.values()].map((member) => member.close()));
  rmSync(join(ensemble.machine(2), 'data/version-2'), { recursive: true });

  await Promise.all([1, 2].map((id) => ensemble.restart(id)));
  await ensemble.members.get(1)?.printed(/server 1 accepts a loss/);
  await (await ensemble.connect('orders', 2)).create('/before/after');
  await ensemble.restart(3);
  const zk = await ensemble.connect('orders', 3);
  assert.deepEqual(await zk.getChildren('/before'), ['after']);
});
