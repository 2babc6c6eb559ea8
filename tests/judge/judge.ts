// `npm run judge`: tries the operator's tools on random trees. `npm run judge -- --help`.
import { parseArgs } from 'node:util';
import { Fault, rules } from './rules.ts';
import { type Outcome, runSeed } from './run-seed.ts';
import { Site } from './site/site.ts';

const usage = `npm run judge [-- options]

Each seed draws a tree, and then what an operator does to it with the shell, the commands and the HTTP
API: delete, copy, move, export, import and undo. Other clients write between the tools' requests, and
some tools are cancelled. After each transaction of a tool, and at its end, these rules must hold:

${Object.values(rules)
  .map((rule) => `  ${rule}`)
  .join('\n')}

  --seed <n>     the first seed (1)
  --seeds <n>    their number (1 with --seed, otherwise 100)
  --verbose      prints the steps of the seeds that pass too

Exit status: 0 all rules were kept, 1 a seed has failed.
`;

/** A server keeps all its logs, which the searches of `undo` and `history` read. */
const seedsPerSite = 100;

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    seeds: { type: 'string' },
    verbose: { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h', default: false },
  },
});
const [first, count] = [Number(values.seed ?? 1), Number(values.seeds ?? (values.seed ? 1 : 100))];
if (values.help || !Number.isSafeInteger(first) || !Number.isSafeInteger(count) || count < 1) {
  console.log(usage);
  process.exit(values.help ? 0 : 2);
}

const counts = new Map<string, number>();
const failedSeeds = new Map<string, number[]>();
const startMs = performance.now();
for (let from = first; from < first + count; from += seedsPerSite) {
  await using site = await Site.start();
  for (let seed = from; seed < Math.min(from + seedsPerSite, first + count); seed++)
    report(seed, await runSeed(site, seed));
}
for (const name of [...counts.keys()].sort()) console.log(`${counts.get(name)}`.padStart(6), name);
for (const [kind, seeds] of failedSeeds) console.log(`FAILED, ${kind}: ${seeds.join(' ')}`);
const passed = count - [...failedSeeds.values()].flat().length;
const seconds = Math.round((performance.now() - startMs) / 1000);
console.log(`${passed} of ${count} seeds have passed, in ${seconds} s.`);
process.exitCode = passed === count ? 0 : 1;

function report(seed: number, { lines, counts: reached, failure }: Outcome): void {
  for (const [name, number] of reached) counts.set(name, (counts.get(name) ?? 0) + number);
  if (values.verbose || failure !== null)
    console.log(`Seed ${seed}, without the top of its paths:\n${lines.join('\n')}`);
  if (failure === null) return;
  const isFault = failure instanceof Fault;
  console.log(`FAULT: ${isFault ? `${failure.message}\n${rules[failure.rule]}` : failure.stack}`);
  console.log(`Repeat it with: npm run judge -- --seed ${seed}\n`);
  const kind = isFault ? failure.kind : `an unexpected ${failure.name}`;
  failedSeeds.set(kind, [...(failedSeeds.get(kind) ?? []), seed]);
}
