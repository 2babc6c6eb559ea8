import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { PlanFolder } from './plan-folder.ts';

test('a journal that cannot be written leaves no temporary file', (t) => {
  const journal = mkdtempSync(join(tmpdir(), 'meerkat-journal-'));
  t.after(() => rmSync(journal, { recursive: true }));
  const folder = new PlanFolder({ journal, server: 'zk1:2181' }, '/app');
  mkdirSync(join(folder.path, 'plan'), { recursive: true });
  const plan = { edits: [], conflicts: [], notes: [], curtain: null };
  assert.throws(
    () => folder.beginJournal({ ...plan, present: new Map(), minimums: new Map() }),
    /Cannot save the plan/,
  );
  assert.deepEqual(readdirSync(folder.path), ['plan']);
});
