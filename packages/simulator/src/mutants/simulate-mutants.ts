import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { errorText } from '@meerkat/protocol';
import { wholeNumber } from '../series/seed-series.ts';
import { runMutants, searchedSeeds } from './mutant-series.ts';
import { mutantNamed, mutants } from './mutants.ts';

// `npm run simulate:mutants` prints for each deliberate fault the seed or the test that catches it;
// with `recipes` for those of recipes alone, or with names.
try {
  const { values, positionals } = parseArgs({
    options: {
      seeds: { type: 'string' },
      from: { type: 'string' },
      jobs: { type: 'string', default: String(availableParallelism()) },
    },
    allowPositionals: true,
  });
  const named = positionals.flatMap((name) =>
    name === 'recipes'
      ? mutants.filter(({ recipe }) => recipe !== undefined)
      : mutantNamed(name, 'the fault'),
  );
  const wanted = named.length > 0 ? named : mutants;
  const range = {
    from: wholeNumber('from', values.from ?? `${searchedSeeds.from}`, 0),
    count: wholeNumber('seeds', values.seeds ?? `${searchedSeeds.count}`, 0),
  };
  const missed = await runMutants(wanted, {
    seeds: (values.from ?? values.seeds) === undefined ? undefined : range,
    jobs: wholeNumber('jobs', values.jobs),
    onOutcome: ({ name }, { isCaught, seed, finding }) => {
      const by = !isCaught ? 'MISSED' : seed === undefined ? 'script' : `seed ${seed}`;
      console.log(`${by.padEnd(8)} ${name.padEnd(36)} ${finding.split('\n', 1)[0]?.slice(0, 200)}`);
    },
  });
  console.log(`${wanted.length - missed.length} of ${wanted.length} deliberate faults are caught`);
  for (const line of missed) console.log(`Missed ${line}`);
  process.exitCode = missed.length > 0 ? 1 : 0;
} catch (error) {
  console.error(errorText(error));
  process.exitCode = 2;
}
