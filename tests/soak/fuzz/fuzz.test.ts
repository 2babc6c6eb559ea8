import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Fuzzer } from '../../fuzz/fuzzer/fuzzer.ts';
import { divideInputs, targetTable } from '../../fuzz/target-table.ts';

/* A hundredth of `npm run fuzz`. */
const seed = Number(process.env.FUZZ_SEED ?? 1);

const fuzzer = new Fuzzer();
after(() => fuzzer.close());

for (const { target, inputs: share } of divideInputs(targetTable, 100_000)) {
  // The share of a slow target would hardly exceed its seeds.
  const inputs = Math.max(share, 150);
  test(`the target ${target} has no finding in ${inputs} inputs`, async () => {
    const result = await fuzzer.run({ target, inputs, seed });
    if ('report' in result) assert.fail(result.report);
    assert.ok(result.branches > 0, 'the parser is instrumented');
    assert.ok(result.accepted < inputs, 'the mutations reach the parser');
  });
}
