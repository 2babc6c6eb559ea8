// `npm run simulate`. The simulator has all options except `--open`, which needs the playground.
import { enableCompileCache } from 'node:module';
import { compileCache } from '../shared/set-up.mjs';

// The threads that run the seeds, and child processes, find the cache through the variable.
process.env.NODE_COMPILE_CACHE ??= compileCache;
enableCompileCache();
if (process.argv.includes('--open')) await import('./open-seed.mjs');
else await import('#packages/simulator/src/simulate.ts');
