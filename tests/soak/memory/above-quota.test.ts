import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { CreateFlag, ErrorCode } from '@meerkat/protocol';
import { operations } from '@meerkat/simulator';
import { Ensemble } from '../../support/ensemble.ts';
import { figureOf, quotaOf, untilRefused } from '../../support/small-member.ts';
import { until } from '../../support/until.ts';
import { WireClient } from '../../support/wire-client.ts';

const { create, getData, remove } = operations;
const large = (n: number): operations.Operation =>
  create(`/leak/large-${n}`, { data: new Uint8Array(100_000) });

test('a member with data above its quota starts, and serves reads, locks and deletions', async (t) => {
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat'],
    config: {
      forceSync: 'no',
      tickTime: 2000,
      minSessionTimeout: 600_000,
      maxSessionTimeout: 600_000,
    },
    memberOptions: (id) => ({ config: id === 1 ? { memoryLimit: '256M' } : {} }),
  });
  await ensemble.start();
  const small = ensemble.member(1);
  const connect = async (): Promise<WireClient> => {
    const client = await WireClient.open(small.port);
    t.after(() => client.connection.destroy());
    return client;
  };
  const writer = await connect();
  await writer.succeed(create('/leak'));
  await untilRefused(writer, 20, large);

  const text = readFileSync(small.configPath, 'utf8');
  writeFileSync(small.configPath, text.replace('memoryLimit=256M', 'memoryLimit=200M'));
  for (const member of ensemble.members) {
    await member.stop();
    member.start();
    await ensemble.untilServing();
  }
  const quotaBytes = quotaOf(200 * 2 ** 20);
  await until('the leader knows the quota', async () => {
    return (await figureOf(await ensemble.leader(), 'meerkat_data_quota_bytes')) === quotaBytes;
  });
  assert.ok((await figureOf(small, 'meerkat_data_bytes')) > 1.1 * quotaBytes);

  const client = await connect();
  assert.equal((await client.call(large(-1))).err, ErrorCode.apiError);
  await client.succeed(
    getData('/leak/large-0'),
    create('/locks'),
    create('/locks/lock-', { flags: CreateFlag.ephemeralSequential }),
  );
  for (let n = 0; n < 800; n++) await client.succeed(remove(`/leak/large-${n}`));
  await client.succeed(large(-1));
});
