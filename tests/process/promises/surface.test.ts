import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRecord } from './surface/record.ts';
import { serverFacts } from './surface/server.ts';

test('the routes, fields and metrics of a server agree with records/server.txt', async () => {
  const recorded = readRecord();
  const present = new Set(await serverFacts(recorded));
  assert.deepEqual(
    [...recorded].filter((fact) => !present.has(fact)),
    [],
    'Recorded facts no longer hold. If that is intended, delete their lines from the record, and follow "Change a public name" in CONTRIBUTING.md.',
  );
  assert.deepEqual(
    [...present].filter((fact) => !recorded.has(fact)),
    [],
    'The record lacks new facts. To add them, run: npm run surface',
  );
});
