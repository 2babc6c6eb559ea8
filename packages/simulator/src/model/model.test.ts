import { test } from 'node:test';
import { ModelRun } from '../testing/model-run.ts';

/** `MODEL_SEEDS=first..last` runs others: `MODEL_SEEDS=17..17` one that failed. */
const range = (process.env.MODEL_SEEDS ?? '1..25').split('..').map(Number);

test('the server answers as the model does, through pipelining, reconnects and crashes', () => {
  for (let seed = range[0] ?? 1; seed <= (range[1] ?? 1); seed++) {
    try {
      new ModelRun(seed).run(300);
    } catch (error) {
      throw new Error(`seed ${seed}: run again with MODEL_SEEDS=${seed}..${seed}`, {
        cause: error,
      });
    }
  }
});
