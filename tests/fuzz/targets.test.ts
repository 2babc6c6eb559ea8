import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from '../support/paths.ts';
import { targetTable } from './target-table.ts';

for (const entry of targetTable) {
  test(`the target ${entry.name} accepts all its seeds`, async (context) => {
    const target = await entry.load();
    context.after(() => target.close?.());
    assert.notEqual(target.seeds.length, 0);
    for (const [index, seed] of target.seeds.entries()) {
      assert.ok(await target.run(Buffer.from(seed)), `seed ${index}`);
    }
  });
}

test('the page about fuzzing lists every target', () => {
  const page = readFileSync(join(repositoryRoot, 'docs/internals/testing.md'), 'utf8');
  const table = /^\| Input \| Targets \|\n(\|.*\n)+/m.exec(page)?.[0] ?? '';
  const listed = [...table.matchAll(/`([a-z\d-]+)`/g)].map(([, name]) => name);
  assert.deepEqual(new Set(listed), new Set(targetTable.map(({ name }) => name)));
});
