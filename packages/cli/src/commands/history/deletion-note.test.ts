import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Fold } from '@meerkat/archive';
import { DeletionNote } from './deletion-note.ts';

function noteOf(...folds: [session: string, first: number, last: number][]): string {
  const note = new DeletionNote();
  for (const [session, first, zxid] of folds) {
    const [transaction, descendants] = [{ session, zxid }, zxid - first];
    note.add({ transaction, descendants, first: { zxid: first }, parent: '/a' } as Fold);
  }
  return note.text('/a b', 'my.cfg') ?? '';
}

test('the note names the earliest zxid of a session, also if its lines overlap', () => {
  assert.match(noteOf(['A', 2, 9], ['A', 5, 5]), /subtree '\/a b' --before 0x2 --source my.cfg`/);
  assert.match(noteOf(['A', 8, 9], ['A', 3, 7], ['A', 5, 5], ['B', 1, 2]), /--before 0x3 /);
  assert.equal(noteOf(['A', 8, 9], ['B', 1, 2]), '');
});
