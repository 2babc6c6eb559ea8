import { test } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { surviveFailover } from '../support/failover.ts';

test('three members lose no write when their leader is killed', { timeout: 120_000 }, async (t) => {
  const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'meerkat'] });
  await ensemble.start();
  t.diagnostic(await surviveFailover(ensemble));
});
