import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/paths.ts';
import type { Project } from './project.ts';

/** Checks that the program of the manual starts a server, uses it, and ends by itself. */
export async function assertRunsExample(project: Project, node = 'node'): Promise<void> {
  const page = readFileSync(join(repositoryRoot, 'docs/reference/packages.md'), 'utf8');
  project.write('example.mjs', /^```js\n(.*?)^```/ms.exec(page)?.[1] ?? '');
  const { stdout, stderr } = await project.run(node, 'example.mjs');
  assert.deepEqual([stdout, stderr], ["[ 'zookeeper' ]\n", '']);
}

/**
 * Compiles and runs a program with `meerkat/client` and `meerkat/server`, in both module formats.
 *
 * @param compiler the folder of a package `typescript`
 */
export async function assertCompilesEmbedding(project: Project, compiler: string): Promise<void> {
  const types = ['--typeRoots', join(repositoryRoot, 'node_modules/@types'), '--types', 'node'];
  const tsc = [
    join(compiler, 'bin/tsc'),
    '--strict',
    '--target',
    'es2022',
    '--lib',
    'es2022',
    ...types,
  ];
  for (const [extension, format] of Object.entries({ mts: 'nodenext', cts: 'commonjs' })) {
    const file = `embedding.${extension}`;
    project.write(file, project.read('embedding.ts'));
    await project.run('node', ...tsc, '--module', format, file);
    const { stdout } = await project.run('node', file.replace(/ts$/, 'js'), 'embedded-data');
    assert.equal(stdout, 'passed\n');
  }
}
