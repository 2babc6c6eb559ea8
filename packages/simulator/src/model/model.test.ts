import { test } from 'node:test';
import { ModelRun } from '../testing/model-run.ts';
import { seedRange } from '../testing/seed-range.ts';

const { first, last } = seedRange('MODEL_SEEDS', 25);

test('the server answers as the model does, through pipelining, reconnects and crashes', () => {
  for (let seed = first; seed <= last; seed++) {
    try {
      new ModelRun(seed).run(300);
    } catch (error) {
      throw new Error(`seed ${seed}: run again with MODEL_SEEDS=${seed}..${seed}`, {
        cause: error,
      });
    }
  }
});
