import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ScratchError, ScratchFile } from './scratch-file.ts';

test('values return from a file that its folder never lists', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'meerkat-scratch-'));
  t.after(() => rmSync(folder, { recursive: true }));
  using scratch = new ScratchFile(() => folder, '');
  const values = [{ data: new Uint8Array(100_000).fill(7) }, ['/a', null], 'secret'];
  const readers = values.map((value) => scratch.put(value));
  assert.deepEqual(readdirSync(folder), []);
  assert.deepEqual(
    readers.toReversed().map((read) => read()),
    values.toReversed(),
  );
});

test('a scratch needs its folder only for a value, and then says what to do', () => {
  using scratch = new ScratchFile(
    () => join(tmpdir(), 'meerkat-missing', 'folder'),
    'Choose another.',
  );
  assert.throws(
    () => scratch.put('value'),
    (error) => error instanceof ScratchError && /ENOENT.*Choose another\.$/.test(error.message),
  );
});
