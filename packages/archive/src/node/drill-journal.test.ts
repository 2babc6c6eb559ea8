import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { backupLimits } from '../base/limits.ts';
import { CheckedStore } from '../store/checked-store.ts';
import { DrillJournal } from '../store/drill-journal.ts';
import { FolderStore } from './folder-store.ts';
import { nodeCodec } from './node-codec.ts';

function journalIn(t: TestContext): { journal: DrillJournal; folder: string } {
  const folder = mkdtempSync(join(tmpdir(), 'meerkat-drills-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const objects = new CheckedStore(new FolderStore(folder), nodeCodec(null));
  return { journal: new DrillJournal(objects), folder };
}

const passed = { line: 1, endedMs: 5, problem: null };

test('of the members that want to drill at once, one gets the turn', async (t) => {
  const { journal } = journalIn(t);
  const turns = await Promise.all(['1', '2', '3'].map((id) => journal.takeTurn(id, 1000)));
  assert.equal(turns.filter(Boolean).length, 1);
});

test('a turn lasts while it is extended, and ends when its member is silent or done', async (t) => {
  const { journal } = journalIn(t);
  const { drillTurnMs } = backupLimits;
  assert.ok(await journal.takeTurn('1', 0));
  assert.ok(await journal.takeTurn('1', 1000));
  await journal.record(passed);
  await journal.endTurn('2');
  assert.ok(!(await journal.takeTurn('2', drillTurnMs)));
  assert.ok(await journal.takeTurn('2', drillTurnMs + 1000));
  assert.ok(!(await journal.takeTurn('1', drillTurnMs + 2000)));
  await journal.endTurn('2');
  assert.ok(!(await journal.takeTurn('3', drillTurnMs + 2000, (last) => last === null)));
  assert.ok(await journal.takeTurn('3', drillTurnMs + 2000));
  assert.deepEqual([await journal.lastOf(1), await journal.lastOf(2)], [passed, null]);
});

test('a damaged entry counts as no drill, and is no obstacle to the next', async (t) => {
  const { journal, folder } = journalIn(t);
  await journal.record(passed);
  writeFileSync(join(folder, 'drills', '0000000001.json'), '{');
  assert.equal(await journal.lastOf(1), null);
  await journal.record(passed);
  assert.deepEqual(await journal.lastOf(1), passed);
  assert.deepEqual(await journal.oldKeys(), []);
});
