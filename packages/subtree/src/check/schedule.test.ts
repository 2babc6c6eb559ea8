import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openAclUnsafe } from '@meerkat/protocol';
import type { Edit } from '../plan/edit.ts';
import { plainPlan } from '../plan/edit-plan.ts';
import { persistent, type Write } from '../tree/live-tree.ts';
import { multiBytes, writesBytes } from './parts.ts';
import { Schedule } from './schedule.ts';

test('each part leaves room for the write to the progress znode, also a single one', () => {
  const requestBytesMax = 600;
  const path = '/zookeeper/.meerkat-progress-274876ebbfc0000';
  const progress: Write = { op: 'setData', path, data: null, version: 0 };
  const counts = new Set<number>();
  for (let bytes = 0; bytes < 200; bytes++) {
    const content = { data: new Uint8Array(bytes), acl: openAclUnsafe, ...persistent };
    const edits = ['/a', '/b', '/c'].map((each): Edit => ({ type: 'create', path: each, content }));
    const plan = { ...plainPlan, edits, present: new Map() };
    const { parts } = new Schedule(plan, 'none', { chroot: '', requestBytesMax });
    counts.add(parts.length);
    for (const { writes } of parts)
      assert.ok(multiBytes + writesBytes([...writes, progress]) <= requestBytesMax, `${bytes}`);
  }
  assert.ok(counts.has(1) && counts.has(2));
});
