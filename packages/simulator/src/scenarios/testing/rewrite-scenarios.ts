// `npm run scenarios`: writes the present behaviour of the engine into the scenarios.
import { readFileSync, writeFileSync } from 'node:fs';
import { errorText } from '@meerkat/protocol';
import { replay, scenarioFolder, scenarioNames } from './scenario-files.ts';

for (const name of scenarioNames()) {
  const file = new URL(name, scenarioFolder);
  const before = readFileSync(file, 'utf8');
  try {
    const after = replay(before);
    if (after === before) continue;
    writeFileSync(file, after);
    console.log(`${name} is rewritten`);
  } catch (error) {
    console.error(`${name}: ${errorText(error)}`);
    process.exitCode = 1;
  }
}
