import assert from 'node:assert/strict';
import { realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { sourceTrace } from './source-trace.ts';

test('a stack trace names the sources of a bundle that has a map', async (t) => {
  const folder = realpathSync(temporaryDirectory(t));
  const traceOf = async (name: string): Promise<string> => {
    const bundle = pathToFileURL(join(folder, name));
    writeFileSync(bundle, "export const fail = () =>\nnew RangeError('too far');");
    const { fail } = (await import(bundle.href)) as { fail: () => Error };
    return sourceTrace(fail(), bundle);
  };
  // The second line comes from line 8, column 3.
  const map = { version: 3, sources: ['src/a.ts'], names: [], mappings: 'AAAA;AAOE' };
  writeFileSync(join(folder, 'mapped.mjs.map'), JSON.stringify(map));
  assert.match(
    await traceOf('mapped.mjs'),
    /^RangeError: too far\n +at fail \(.*\/src\/a\.ts:8:3\)\n.*source-trace\.test/,
  );
  assert.match(await traceOf('plain.mjs'), /plain\.mjs:2:1\)/);
});
