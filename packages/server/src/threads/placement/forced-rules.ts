import {
  type Move,
  type PlacementRule,
  type Plan,
  recallAll,
  type Sample,
} from './placement-rule.ts';

/** Rules for tests and benchmarks, which ignore the load, by their name in `MEERKAT_PLACEMENT`. */
export const forcedRules: ReadonlyMap<string, PlacementRule> = new Map([
  ['random', { engineLoadMin: 0, intervalMs: () => Math.random() * intervalMs, decide: moveSome }],
  ['threads', { engineLoadMin: 0, intervalMs: () => intervalMs, decide: lendAll }],
]);

const intervalMs = 50;
/** Two threads show all cases, and test runs start hundreds of servers. */
const randomThreadsMax = 2;
const randomMovesPerSample = 10;

function moveSome<Client>(sample: Sample<Client>): Plan<Client> {
  const lending = lendAll(sample);
  const possible = [...lending.moves, ...recallAll(sample).moves];
  const probability = Math.min(0.5, randomMovesPerSample / possible.length);
  return {
    startsThread: lending.startsThread && sample.threads.length < randomThreadsMax,
    moves: possible.filter(() => Math.random() < probability),
  };
}

function lendAll<Client>({ engine, threads, canStartThread }: Sample<Client>): Plan<Client> {
  const lend = (client: Client): Move<Client> => ({
    client,
    to: Math.floor(Math.random() * threads.length),
  });
  return {
    startsThread: canStartThread && engine.clients.length > 0,
    moves: threads.length === 0 ? [] : engine.clients.map(lend),
  };
}
