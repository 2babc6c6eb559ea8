import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { renderReferencePages } from '../../tools/generate/reference/pages.ts';
import { repositoryRoot } from '../support/paths.ts';

test('the pages of commands, metrics, alerts, words and routes are up to date', async () => {
  for (const [path, text] of await renderReferencePages()) {
    const isCurrent = readFileSync(join(repositoryRoot, path), 'utf8') === text;
    assert.ok(isCurrent, `${path} is out of date: run \`npm run generate\``);
  }
});
