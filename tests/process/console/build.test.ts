import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { runProgram } from '../../support/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';

async function build(budgetBytes?: number) {
  const folder = temporaryDirectory('console');
  const tool = pathToFileURL(join(repositoryRoot, 'tools/build/build-console.mjs')).href;
  const script = `import('${tool}').then((tool) => tool.buildConsole(${JSON.stringify(folder)}, ${budgetBytes}))`;
  const { stderr } = await runProgram(process.execPath, ['-e', script]);
  return { stderr, files: readdirSync(folder) };
}

test('the build prints the compressed size of each file, and all have less than 200 KB', async () => {
  const { stderr, files } = await build();
  assert.ok(files.includes('index.html'), stderr);
  for (const file of files) assert.ok(stderr.includes(` KB  ${file}`), file);
  assert.ok(Number(/Console: ([\d.]+) KB/.exec(stderr)?.[1]) < 200, stderr);
});

test('a build that exceeds its budget fails', async () => {
  const { stderr, files } = await build(50_000);
  assert.match(stderr, /exceeds its budget of 50.0 KB/);
  assert.deepEqual(files, []);
});
