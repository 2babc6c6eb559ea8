import { parseArgs } from 'node:util';
import { plantFault } from '../mutants/mutation.ts';
import { missingRules } from './missing-rules.ts';
import { gatePlans, soakPlans } from './plans.ts';

// `npm run explore` runs the given plans, or those of the gate or the soak. See
// docs/internals/testing.md#the-explorer.
//
//   --soak          the plans of the soak
//   --seconds N     stops each plan after so much processor time
//   --replay TEXT   prints one scenario; `wipe 1 !4` has a power failure at its fourth disk write
//   --without NAME  takes a rule of `missing-rules.ts` out of the engine, and finds the fault
const { values, positionals } = parseArgs({
  options: {
    soak: { type: 'boolean', default: false },
    seconds: { type: 'string', default: 'Infinity' },
    replay: { type: 'string' },
    without: { type: 'string' },
  },
  allowPositionals: true,
});

const rule = missingRules.find(({ name }) => name === values.without);
if (rule !== undefined) {
  plantFault(rule);
} else if (values.without !== undefined) {
  const names = missingRules.map(({ name }) => name).join(', ');
  throw new Error(
    `Cannot take out a rule: --without is ${values.without}, expected one of ${names}`,
  );
}
// The engine has to be loaded after the fault is planted.
const { explore, replay } = await import('./reports.ts');

if (values.replay !== undefined) {
  const faults = await replay(values.replay, console.log);
  process.exitCode = Number(faults.length > 0);
} else {
  const chosen = positionals.length > 0 ? positionals : rule && [rule.plan];
  const { faults, missingRows } = await explore(chosen ?? (values.soak ? soakPlans : gatePlans), {
    print: console.log,
    secondsMax: Number(values.seconds),
    untilFault: rule?.finding,
  });
  for (const row of missingRows) console.log(`Not reached: ${row}`);
  process.exitCode = Number(faults.length > 0 || (chosen === undefined && missingRows.length > 0));
}
