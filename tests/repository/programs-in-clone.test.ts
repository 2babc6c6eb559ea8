import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from '../support/paths.ts';
import { typeErrorsIn } from '../support/type-errors.ts';

/* A program in the clone imports the package `meerkat` by its name, and gets the sources. */

const sourcesByEntryPoint = {
  './client': '@meerkat/client',
  './client/browser': '@meerkat/client/browser',
  './client/opentelemetry': '@meerkat/client/opentelemetry',
  './client/recipes': '@meerkat/client/recipes',
  './server': '@meerkat/server/published',
  './testing': '@meerkat/testing',
};

test('each entry point of the package exports the values of its sources', async () => {
  const manifest = readFileSync(join(repositoryRoot, 'package.json'), 'utf8');
  const { exports } = JSON.parse(manifest) as { exports: object };
  assert.deepEqual(Object.keys(exports), [
    '.',
    ...Object.keys(sourcesByEntryPoint),
    './package.json',
  ]);
  for (const [entryPoint, sources] of Object.entries(sourcesByEntryPoint)) {
    const imported = (await import(entryPoint.replace('.', 'meerkat'))) as object;
    // Functions and classes are equal only if they are the same object.
    assert.deepEqual({ ...imported }, { ...((await import(sources)) as object) }, entryPoint);
  }
});

test('the compiler finds a wrong use of each entry point', (t) => {
  const folder = mkdtempSync(join(repositoryRoot, '.build', 'program-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const types = [
    "import('meerkat').AuthProvider",
    ...Object.keys(sourcesByEntryPoint).map((path) => `typeof import('meerkat${path.slice(1)}')`),
  ];
  const lines = types.map((type, index) => `export const wrong${index}: ${type} = 0;\n`);
  writeFileSync(join(folder, 'hello.ts'), lines.join(''));
  const errors = typeErrorsIn([join(folder, 'hello.ts')]);
  assert.deepEqual(
    errors.replaceAll(/^.*(hello.ts\(\d+),\d+\): error (TS\d+).*/gm, '$1) $2').match(/.+/g),
    types.map((_, index) => `hello.ts(${index + 1}) TS2322`),
  );
});
