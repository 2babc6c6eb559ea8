import assert from 'node:assert/strict';
import test from 'node:test';
import { utf8 } from '@meerkat/protocol';
import { inPlaceOffset } from '../../base/ports.ts';
import {
  historyFiles,
  historyText,
  noRecord,
  readHistoryRecord,
  updatedHistoryText,
} from './history-id.ts';

const before = { ...noRecord, epoch: 1 };

/** Returns what a power failure can leave while `updatedHistoryText` replaces a file. */
function tornFiles(old: string, record = before): Uint8Array[] {
  const text = updatedHistoryText(old, before, record);
  const [file] = historyFiles({ logs: '/data', snapshots: '/data' }, text);
  const offset = inPlaceOffset(utf8(old), file ?? assert.fail());
  if (offset < 0) return [utf8(old), utf8(text)];
  return Array.from({ length: text.length - offset }, (_, at) => utf8(text.slice(0, offset + at)));
}

function assertReadable(files: Uint8Array[]): void {
  for (const bytes of files)
    assert.notEqual(readHistoryRecord({ readSmallFile: () => bytes }, '/data'), null);
}

for (const version of [1, 2, 3]) {
  test(`a power failure during the upgrade of a historyId ${version} damages nothing`, () => {
    const lines = historyText(before).split('\n');
    const old = `${lines.slice(0, 2 * version).join('\n')}\n`;
    assertReadable(tornFiles(old, { ...before, hasChain: true }));
  });
}

test('a new epoch is added in place, and a power failure then damages nothing', () => {
  const files = tornFiles(historyText(before), { ...before, epoch: 2 });
  assert.ok(files.length > 2);
  assertReadable(files);
});
