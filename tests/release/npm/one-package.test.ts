import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { buildSync } from 'esbuild';
import { repositoryRoot, runnersPath } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import {
  assertCompilesEmbedding,
  assertRunsTestsOfManual,
} from '../../support/release/embedding.ts';
import { Project } from '../../support/release/project.ts';

/* A project that has only the package `meerkat`, and imports the names of the manual. */

const project = await Project.create('meerkat');
for (const file of ['imported.mjs', 'required.cjs', 'scenario.cjs']) {
  project.write(file, project.read(file).replaceAll("'@meerkat/", "'meerkat/"));
}

test('the tests of the manual compile and pass', () => assertRunsTestsOfManual(project));

test('the recipes accept the clients of the kit, with the types of both module formats', () =>
  assertCompilesEmbedding(project, join(repositoryRoot, 'node_modules/typescript')));

test('the client, the recipes and the kit share their classes, with import and require', async () => {
  for (const file of ['main.mjs', 'main.cjs']) await assertPasses(file);
});

test('they also share them in a bundle', async () => {
  const files = { absWorkingDir: project.folder, entryPoints: ['main.mjs'], outfile: 'bundle.cjs' };
  assert.deepEqual(buildSync({ ...files, bundle: true, platform: 'node' }).warnings, []);
  await assertPasses('bundle.cjs');
});

test('the kit keeps its client when the other packages are installed too', async () => {
  await assertRunsTestsOfManual(
    await Project.create('meerkat', '@meerkat/client', '@meerkat/testing'),
  );
});

peerTest('Jest runs tests with the package', ['jest'], async () => {
  const jest = join(runnersPath, 'node_modules/jest/bin/jest.js');
  const { stderr } = await project.run('node', jest, '--testMatch=**/*.spec.cjs');
  assert.match(stderr, /Tests: +1 passed, 1 total/);
});

peerTest('Vitest runs tests with the package', ['vitest'], async () => {
  const vitest = join(runnersPath, 'node_modules/vitest/vitest.mjs');
  const { stdout } = await project.run('node', vitest, 'run', '--globals', 'suite.spec.mjs');
  assert.match(stdout, /Tests +1 passed \(1\)/);
});

async function assertPasses(file: string): Promise<void> {
  const { stdout, stderr } = await project.run('node', file);
  assert.deepEqual({ stdout, stderr }, { stdout: 'passed\n', stderr: '' });
}
