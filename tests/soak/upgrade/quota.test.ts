import assert from 'node:assert/strict';
import { test } from 'node:test';
import { operations } from '@meerkat/simulator';
import { Ensemble } from '../../support/ensemble.ts';
import { buildRelease, newestRelease } from '../../support/releases.ts';
import { meerkatCommand } from '../../support/running-program.ts';
import { quotaOf, untilRefused } from '../../support/small-member.ts';
import { WireClient } from '../../support/wire-client.ts';

const valueBytes = 100_000;
const large = (n: number): operations.Operation =>
  operations.create(`/large-${n}`, { data: new Uint8Array(valueBytes) });

for (const [upgradedId, leader, follower] of [
  [1, newestRelease, 'the present code'],
  [2, 'the present code', newestRelease],
] as const) {
  test(`a leader of ${leader} keeps the quota of a follower of ${follower}`, async (t) => {
    const old = await buildRelease();
    const ensemble = await Ensemble.of(t, {
      voters: ['meerkat', 'meerkat'],
      config: {
        forceSync: 'no',
        tickTime: 2000,
        minSessionTimeout: 600_000,
        maxSessionTimeout: 600_000,
      },
      memberOptions: (id) => ({
        command: id === upgradedId ? meerkatCommand : old,
        config: id === 1 ? { memoryLimit: '256M' } : {},
      }),
    });
    await ensemble.start();
    const small = ensemble.member(1);
    assert.notEqual(await ensemble.leader(), small);
    const client = await WireClient.open(small.port);
    t.after(() => client.connection.destroy());
    const share = ((await untilRefused(client, 20, large)) * valueBytes) / quotaOf(256 * 2 ** 20);
    assert.ok(share > 0.97 && share < 1.05, `${share}`);
  });
}
