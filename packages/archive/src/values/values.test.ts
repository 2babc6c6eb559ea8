import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '@meerkat/protocol';
import { diffValues } from './diff-values.ts';
import { revertKeys } from './revert-keys.ts';
import { valueText } from './value-text.ts';

const diff = (a: string, b: string, bytesMax?: number) => diffValues(utf8(a), utf8(b), bytesMax);

function reverted(before: string, after: string, current: string): string | undefined {
  const result = revertKeys(utf8(before), utf8(after), utf8(current));
  return result === null ? undefined : valueText(result.data);
}

test('JSON is compared by key path, with all digits of its numbers', () => {
  const before = '{"pool":{"id":9007199254740992,"a.b":"}"},"hosts":["x"]}';
  const after = '{"hosts":["x",{ "y": "a b" }],"pool":{"id":9007199254740993}}';
  const keys = [
    { key: 'pool.id', before: '9007199254740992', after: '9007199254740993' },
    { key: 'pool["a.b"]', before: '"}"', after: null },
    { key: 'hosts[1]', before: null, after: '{"y":"a b"}' },
  ];
  assert.deepEqual(diff(before, after), { kind: 'json', keys });
  assert.deepEqual(diff('{"a":[]}', '{ "a": [ ] }'), { kind: 'json', keys: [] });
});

test('other text is compared by lines, like JSON that is ambiguous or too deep', () => {
  const lines = [
    { type: 'removed', line: 1, text: 'a' },
    { type: 'added', line: 2, text: 'c' },
  ];
  assert.deepEqual(diff('a\nb\n', 'b\nc'), { kind: 'text', lines });
  assert.equal(diff('{"a":1,"a":2}', '{"a":2}').kind, 'text');
  assert.equal(diff('[]', '['.repeat(10_000) + ']'.repeat(10_000)).kind, 'text');
});

test('binary and large values have only their sizes and their first difference', () => {
  const sizes = { beforeBytes: 2, afterBytes: 3, offset: 1 };
  assert.deepEqual(diff('\0a', '\0bc'), { kind: 'binary', ...sizes });
  assert.deepEqual(diff('aa', 'abc', 2), { kind: 'large', ...sizes });
});

test('reverting a change keeps later changes of other keys, and the formatting', () => {
  const current = '{\n "p": { "max": 4000, "id": 9007199254740993 },\n "s": "$&"\n}\n';
  assert.equal(
    reverted('{"p":{"max":40}}', '{"p":{"max":4000}}', current),
    current.replace('4000', '40'),
  );
  assert.equal(reverted('{"a":1,"x":1}', '{"b":2,"x":1}', '{"b":2,"c":3}'), '{"c":3,"a":1}');
});

test('a later change of the same key, of its parent or of its array is a conflict', () => {
  assert.equal(reverted('{"a":1}', '{"a":2}', '{"a":3}'), undefined);
  assert.equal(reverted('{"a":{"b":1}}', '{"a":{"b":2}}', '{}'), undefined);
  assert.equal(reverted('{"a":[1]}', '{"a":[2]}', '{"a":[2,2]}'), undefined);
  assert.equal(reverted('{"a":1}', '{"a":2}', 'a=2'), undefined);
});
