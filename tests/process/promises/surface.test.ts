import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot, temporaryDirectory } from '../../harness/paths.ts';
import { surfaceParts } from './surface/parts.ts';
import { compare, lostMessage, readRecord, updateCommand, updateRecord } from './surface/record.ts';

/* Compares the public surface with its records: see docs/reference/upgrading.md. */

for (const { name, recordPath, factsOf } of surfaceParts) {
  test(`the public surface agrees with records/${name}.txt`, async () => {
    const recorded = readRecord(recordPath);
    const { lost, added } = compare(recorded, await factsOf(repositoryRoot, recorded));
    assert.ok(lost.length === 0, lostMessage(lost));
    const advice = `Every later release must keep them. To record them, run: ${updateCommand}`;
    assert.ok(added.length === 0, `These facts are new. ${advice}\n${added.join('\n')}`);
  });
}

test('a recorded fact follows from a stronger one, but not from a weaker one', () => {
  for (const [weak, strong] of [
    ['f() requires arguments [0 1]', 'f() requires arguments [0]'],
    ['Options requires members [a]', 'Options requires members []'],
    ['f() gives string or nothing', 'f() gives string'],
    ['f(0) takes "a"', 'f(0) takes string'],
  ] as const) {
    assert.deepEqual(compare(new Set([weak]), [strong]), { lost: [], added: [strong] });
    assert.deepEqual(compare(new Set([strong]), [weak]), { lost: [strong], added: [weak] });
  }
});

test('an update adds facts to a record, and refuses to drop one', () => {
  const path = join(temporaryDirectory('record'), 'record.txt');
  writeFileSync(path, 'key b\n');
  updateRecord(path, ['key b', 'key a']);
  assert.throws(() => updateRecord(path, ['key a', 'key c']), /no longer hold.*\nkey b$/);
  assert.equal(readFileSync(path, 'utf8'), 'key a\nkey b\n');
});
