// `npm run simulate`. The simulator has all options except `--open`, which needs the playground.
import { runTool } from '../shared/set-up.mjs';

const opens = process.argv.includes('--open');
process.exitCode = runTool('tsc', ['-b', opens ? 'packages/playground' : 'packages/simulator']);
if (process.exitCode === 0) {
  await import(opens ? './open-seed.mjs' : '#packages/simulator/dist/simulate.js');
}
