import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { renderConfigurationPage } from './configuration-page.ts';

test('docs/reference/configuration.md is up to date with the table of keys', () => {
  const page = new URL('../../../../docs/reference/configuration.md', import.meta.url);
  assert.equal(
    readFileSync(page, 'utf8'),
    renderConfigurationPage(),
    'docs/reference/configuration.md is out of date: run `npm run generate`',
  );
});
