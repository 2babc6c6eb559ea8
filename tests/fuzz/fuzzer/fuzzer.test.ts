import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/paths.ts';
import { type Finding, Fuzzer, type FuzzJob, type Reach } from './fuzzer.ts';
import type { PlantedFault } from './instrument.ts';

const job: FuzzJob = { target: 'election-notification', inputs: 1_000_000, seed: 1 };
const file = 'election/notification.ts';

async function run(
  faults: PlantedFault[],
  change: Partial<FuzzJob> = {},
): Promise<Reach | Finding> {
  const fuzzer = new Fuzzer({ faults, findingsDirectory: temporaryDirectory('findings') });
  try {
    return await fuzzer.run({ ...job, ...change });
  } finally {
    await fuzzer.close();
  }
}

/** Adds a statement to the decoder of notifications, and returns the report of the finding. */
async function reportFor(statement: string): Promise<string> {
  const find = 'const length = end - start;';
  const result = await run([{ file, find, replace: find + statement }], {
    startWith: [Buffer.alloc(8)],
  });
  return 'report' in result ? result.report : 'no finding';
}

test('a missing check of a length is found, and the saved input repeats it', async () => {
  const fault = { file, find: 'length < lengthMin ||', replace: '' };
  const finding = await run([fault]);
  assert.ok('report' in finding);
  assert.match(finding.report, /RangeError/);
  const replay = { inputs: 1, startWith: [readFileSync(finding.path)] };
  assert.ok('report' in (await run([fault], replay)));
  assert.ok('branches' in (await run([], replay)));
});

test('coverage leads to a fault that needs six particular bytes', async () => {
  const bytes = [1, 2, 3, 4, 5, 6].map((at) => `bytes[${at}] === ${1 << (at % 3)}`);
  assert.match(
    await reportFor(
      `if (${bytes.join(' && ')}) throw new Error('deep'); return { malformed: '' };`,
    ),
    /deep/,
  );
});

test('an endless loop is found, even if the parser catches all errors', async () => {
  assert.match(await reportFor('try { while (length === 3); } catch {}'), /more than \d+ branches/);
});

test('an allocation by a length in the input is found', async () => {
  assert.match(
    await reportFor('globalThis.kept = new Uint8Array(bytes[0] << 22);'),
    /has allocated/,
  );
});

test('the same seed gives the same run, and another seed another one', async () => {
  const [one, same, other] = await Promise.all(
    [1, 1, 2].map((seed) => run([], { seed, inputs: 2000 })),
  );
  assert.deepEqual(one, same);
  assert.notDeepEqual(one, other);
});
