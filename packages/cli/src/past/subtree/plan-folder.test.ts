import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { storedPlan } from '@meerkat/subtree';
import { PlanFolder } from './plan-folder.ts';

test('a journal that cannot be written leaves no temporary file', (t) => {
  const journal = mkdtempSync(join(tmpdir(), 'meerkat-journal-'));
  t.after(() => rmSync(journal, { recursive: true }));
  const folder = new PlanFolder({ journal, server: 'zk1:2181' }, '/app');
  mkdirSync(join(folder.path, 'plan'), { recursive: true });
  const empty = { edits: [], conflicts: [], notes: [], present: new Map(), minimums: new Map() };
  const plan = storedPlan({ ...empty, curtain: null, branches: [[], []] });
  assert.throws(() => folder.writePlan(0, plan), /Cannot save the plan/);
  assert.deepEqual(readdirSync(folder.path), ['plan']);
});
