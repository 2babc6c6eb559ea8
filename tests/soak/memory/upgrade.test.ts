/** Version 0.6.0 has refused writes by the measured memory. Its data has to work with the quota. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { CreateFlag, ErrorCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { Ensemble } from '../../harness/ensemble.ts';
import { meerkatCommand } from '../../harness/running-program.ts';
import type { ServerProcess } from '../../harness/server-process.ts';
import { until } from '../../harness/until.ts';
import { buildRelease } from '../../support/releases.ts';
import { figureOf, quotaOf, untilRefused } from '../../support/small-member.ts';
import { WireClient } from '../../support/wire-client.ts';

const { acl, create, getData, multi, remove } = operations;
const limitBytes = 256 * 2 ** 20;
const large = (n: number) => create(`/leak/large-${n}`, { data: new Uint8Array(100_000) });

/** Starts members of 0.6.0, of which the first has little memory. */
async function startOld(t: TestContext) {
  const command = await buildRelease('0.6.0');
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat'],
    config: {
      forceSync: 'no',
      tickTime: 2000,
      minSessionTimeout: 600_000,
      maxSessionTimeout: 600_000,
    },
    memberOptions: (id) => ({ command, config: id === 1 ? { memoryLimit: '256M' } : {} }),
  });
  await ensemble.start();
  const connect = async (member: ServerProcess): Promise<WireClient> => {
    const client = await WireClient.open(member.port);
    t.after(() => client.connection.destroy());
    return client;
  };
  const upgrade = async (member: ServerProcess): Promise<void> => {
    await member.stop();
    member.command = meerkatCommand;
    member.start();
    await ensemble.untilServing();
  };
  const small = ensemble.member(1);
  const client = await connect(small);
  await client.succeed(create('/leak'));
  return { ensemble, small, client, connect, upgrade };
}

for (const [kind, batch, leak] of [
  ['empty znodes', 5000, (n) => create(`/leak/${n}`)],
  ['values', 50, (n) => create(`/leak/${n}`, { data: new Uint8Array(20_000) })],
  [
    'ACLs',
    500,
    (n) => create(`/leak/${n}`, { acl: [...acl('world', 'anyone'), ...acl('digest', `${n}:h`)] }),
  ],
] as [string, number, (n: number) => operations.Operation][]) {
  test(`${kind} for which 0.6.0 gave no warning leave room for writes`, async (t) => {
    const { ensemble, small, client, connect, upgrade } = await startOld(t);
    const isQuiet = async () =>
      (await figureOf(small, 'meerkat_memory_used_bytes')) < 0.69 * limitBytes;
    let count = 0;
    // A restart drops the garbage, so it leaves the most room for data.
    for (let writer = client, round = 0; round < 3; round++) {
      while (await isQuiet())
        await writer.succeed(multi(Array.from({ length: batch }, () => leak(count++))));
      await small.stop();
      small.start();
      await ensemble.untilServing();
      writer = await connect(small);
    }
    for (const member of ensemble.members) await upgrade(member);
    const share = (await figureOf(small, 'meerkat_data_bytes')) / quotaOf(limitBytes);
    t.diagnostic(`the data has ${Math.round(100 * share)} % of the quota`);
    await (await connect(small)).succeed(large(0));
  });
}

test('a member that 0.6.0 has filled starts, and serves reads, locks and deletions', async (t) => {
  const { ensemble, small, client, connect, upgrade } = await startOld(t);
  await untilRefused(client, 20, large);
  // As a member with several gigabytes is, where the memory beside the data matters less.
  const text = readFileSync(small.configPath, 'utf8');
  writeFileSync(small.configPath, text.replace('memoryLimit=256M', 'memoryLimit=200M'));
  for (const member of ensemble.members) await upgrade(member);
  await until('the leader knows the quota', async () => {
    const quotaBytes = await figureOf(await ensemble.leader(), 'meerkat_data_quota_bytes');
    return quotaBytes === quotaOf(200 * 2 ** 20);
  });
  assert.ok((await figureOf(small, 'meerkat_data_bytes')) > 1.1 * quotaOf(200 * 2 ** 20));
  const other = await connect(small);
  assert.equal((await other.call(large(-1))).err, ErrorCode.apiError);
  await other.succeed(
    getData('/leak/large-0'),
    create('/locks'),
    create('/locks/lock-', { flags: CreateFlag.ephemeralSequential }),
  );
  for (let n = 0; n < 800; n++) await other.succeed(remove(`/leak/large-${n}`));
  await other.succeed(large(-1));
});

for (const upgradedId of [1, 2]) {
  const [leader, follower] =
    upgradedId === 1 ? ['0.6.0', 'this release'] : ['this release', '0.6.0'];
  test(`a leader of ${leader} keeps the quota of a follower of ${follower}`, async (t) => {
    const { ensemble, small, connect, upgrade } = await startOld(t);
    await upgrade(ensemble.member(upgradedId));
    assert.notEqual(await ensemble.leader(), small);
    const count = await untilRefused(await connect(small), 20, large);
    const share = (count * 100_000) / quotaOf(limitBytes);
    assert.ok(share > 0.97 && share < 1.05, `${share}`);
  });
}
