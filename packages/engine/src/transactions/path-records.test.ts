import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '@meerkat/protocol';
import * as fc from 'fast-check';
import { ChangeRecord } from './change-record.ts';
import { PathRecords } from './path-records.ts';

function recordOf(path: string): ChangeRecord {
  const bytes = utf8(`..${path}`);
  const record = new ChangeRecord();
  record.setPath(bytes, 2, bytes.length);
  // A hash with many collisions.
  record.key = path.length;
  return record;
}

function find(records: PathRecords, path: string): ChangeRecord | null {
  const bytes = utf8(path);
  return records.get(path.length, bytes, 0, bytes.length);
}

test('a record is found by the bytes of its path until it is removed', () => {
  const records = new PathRecords();
  const record = recordOf('/é/a');
  assert.equal(records.set(record), null);
  assert.equal(find(records, '/é/a'), record);
  assert.equal(find(records, '/é/b'), null);
  records.delete(record);
  assert.equal(find(records, '/é/a'), null);
  assert.equal(records.size, 0);
});

test('a record replaces another one with its path, which can be restored', () => {
  const records = new PathRecords();
  const first = recordOf('/a');
  const second = recordOf('/a');
  records.set(first);
  assert.equal(records.set(second), first);
  records.delete(first);
  assert.equal(find(records, '/a'), second, 'a replaced record removes no other one');
  records.delete(second);
  records.set(first);
  assert.equal(find(records, '/a'), first);
});

test('a reused record keeps nothing of its former path', () => {
  const record = recordOf('/a-long-one');
  const bytes = utf8('/a');
  record.setPath(bytes, 0, bytes.length);
  assert.equal(record.hasPath(bytes, 0, bytes.length), true);
  assert.equal(record.hasPath(utf8('/a-long-one'), 0, 11), false);
});

test('records behave like a map by path for any sequence of calls', async () => {
  const step = fc.record({ path: fc.constantFrom('/a', '/b', '/a/b', '/c'), put: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const records = new PathRecords();
      const model = new Map<string, ChangeRecord>();
      for (const { path, put } of steps) {
        const known = model.get(path);
        if (put) {
          const record = recordOf(path);
          assert.equal(records.set(record), known ?? null);
          model.set(path, record);
        } else if (known !== undefined) {
          records.delete(known);
          model.delete(path);
        }
        assert.equal(records.size, model.size);
      }
      assert.deepEqual(new Set(records.values()), new Set(model.values()));
    }),
  );
});
