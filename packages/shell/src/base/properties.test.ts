import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseProperties } from './properties.ts';

test('a backslash continues a value with any line end, but not a comment', () => {
  for (const end of ['\n', '\r\n', '\r']) {
    const lines = ['# C:\\', 'secure=true', 'a=1\\', '  #2', 'dir=C:\\\\', 'b: 3'];
    const expected = { secure: 'true', a: '1#2', dir: 'C:\\', b: '3' };
    assert.deepEqual(Object.fromEntries(parseProperties(lines.join(end))), expected);
  }
});
