import { test } from 'node:test';
import { patientHold, startWriters } from '../support/counting-writers.ts';
import { Ensemble } from '../support/ensemble.ts';

/* tests/soak/ensembles/election-hold.test.ts has the other kinds of connections and members. */

for (const [signal, end] of [
  ['SIGTERM', 'stop'],
  ['SIGKILL', 'kill'],
] as const) {
  test(`clients of followers keep their connections when the leader gets ${signal}, and each write is applied once`, async (t) => {
    const voters = ['meerkat', 'meerkat', 'meerkat'] as const;
    const ensemble = await Ensemble.of(t, { voters, config: patientHold });
    await ensemble.start();
    const leader = await ensemble.leader();
    const writers = await startWriters(t, { members: ensemble.without(leader) });
    await leader[end]();
    for (const writer of writers) await writer.assertUndisturbed();
    await Promise.all(writers.map((writer) => writer.close()));
  });
}
