import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openAclUnsafe } from '@meerkat/protocol';
import type { Edit } from '../plan/edit.ts';
import { plainPlan } from '../plan/edit-plan.ts';
import { type LiveZnode, persistent } from '../tree/live-tree.ts';
import { multiBytes, plainBytes, writesBytes } from './parts.ts';
import { Schedule } from './schedule.ts';

const requestBytesMax = 2000;
/** A setData of `/a` has a header, two lengths, the path and a version. */
const valueBytesMax = requestBytesMax - 22;

function scheduleOf(type: 'create' | 'set', bytes: number, version: number, raises: Raises) {
  const data = new Uint8Array(bytes);
  const edit: Edit =
    type === 'create'
      ? { type, path: '/a', content: { data, acl: openAclUnsafe, ...persistent } }
      : { type, path: '/a', from: new Uint8Array(1), to: data };
  const present = new Map(type === 'set' ? [['/a', { version: 0 } as LiveZnode]] : []);
  const minimums = new Map([['/a', { version, aversion: 0, createCounter: 0 }]]);
  const plan = { ...plainPlan, edits: [edit], present, minimums };
  return new Schedule(plan, raises, { chroot: '', requestBytesMax });
}

type Raises = ConstructorParameters<typeof Schedule>[1];

for (const type of ['create', 'set'] as const) {
  test(`a ${type} writes each value that a plain setData can, with no lower version`, () => {
    for (const raises of ['all', 'new', 'none'] as const)
      for (const minimum of [0, 1, 5])
        for (let bytes = valueBytesMax - 400; bytes <= valueBytesMax; bytes++) {
          const { parts, obstacles } = scheduleOf(type, bytes, minimum, raises);
          assert.deepEqual(obstacles, []);
          let [version, length] = [0, 0];
          for (const { writes } of parts) {
            const plain = writes.find(({ isPlain }) => isPlain);
            const size = plain ? plainBytes(plain, '') : multiBytes + writesBytes(writes);
            assert.ok(size <= requestBytesMax && (!plain || writes.length === 1));
            for (const write of writes) {
              if ('data' in write) length = write.data?.length ?? 0;
              if (write.op !== 'setData') continue;
              assert.equal(write.version, version);
              version = Math.max(version + 1, write.raiseTo ?? 0);
            }
          }
          assert.ok(version >= minimum && length === bytes, `${raises} ${minimum} ${bytes}`);
        }
  });

  test(`a ${type} of a value that no request can hold is refused`, () => {
    const [obstacle] = scheduleOf(type, valueBytesMax + 1, 0, 'all').obstacles;
    assert.match(obstacle?.reason ?? '', /^needs a request of/);
  });
}

test('a value that a plain create can write returns in one request', () => {
  assert.equal(scheduleOf('create', valueBytesMax - 27, 0, 'new').parts.length, 1);
});
