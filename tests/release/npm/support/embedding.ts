import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { blocksOfDocument } from '../../../examples/example-blocks.ts';
import { repositoryRoot } from '../../../harness/paths.ts';
import type { Project } from './project.ts';

/** Checks that the program of the manual starts a server, uses it, and ends by itself. */
export async function assertRunsExample(project: Project, node = 'node'): Promise<void> {
  const page = readFileSync(join(repositoryRoot, 'docs/guides/installing.md'), 'utf8');
  project.write('example.mjs', /^```js\n(.*?)^```/ms.exec(page)?.[1] ?? '');
  const { stdout, stderr } = await project.run(node, 'example.mjs');
  assert.deepEqual([stdout, stderr], ["[ 'zookeeper' ]\n", '']);
}

/** Compiles and runs the tests of the manual as they are printed. */
export async function assertRunsTestsOfManual(project: Project): Promise<void> {
  const blocks = blocksOfDocument('docs/reference/client.md').filter(({ code }) =>
    code.includes('meerkat/testing'),
  );
  assert.ok(blocks.some(({ code }) => code.includes('new Mutex(')));
  for (const [index, { code }] of blocks.entries()) project.write(`manual-${index}.mts`, code);
  const files = blocks.map((_, index) => `manual-${index}.mts`);
  await compile(project, join(repositoryRoot, 'node_modules/typescript'), 'nodenext', files);
  for (const [index, { output, where }] of blocks.entries()) {
    const { stdout, stderr } = await project.run('node', `manual-${index}.mjs`);
    assert.deepEqual([stdout, stderr], [output ?? '', ''], where);
  }
}

/** Compiles the files of the guide for programmers, and runs its test. */
export async function assertRunsGuide(project: Project): Promise<void> {
  const files = ['service.mts', 'main.mts', 'service.test.mts'];
  const blocks = blocksOfDocument('docs/guides/programming.md');
  assert.equal(blocks.length, files.length);
  for (const [index, file] of files.entries()) project.write(file, blocks[index]?.code ?? '');
  await compile(project, join(repositoryRoot, 'node_modules/typescript'), 'nodenext', files);
  const { stdout } = await project.run('node', '--test-reporter=tap', 'service.test.mjs');
  assert.match(stdout, /^# pass 1$/m);
}

/**
 * Compiles and runs a program with the client, the server and the test kit of `meerkat`, in both
 * module formats.
 *
 * @param compiler the folder of a package `typescript`
 */
export async function assertCompilesEmbedding(project: Project, compiler: string): Promise<void> {
  for (const [extension, format] of Object.entries({ mts: 'nodenext', cts: 'commonjs' })) {
    const file = `embedding.${extension}`;
    project.write(file, project.read('embedding.ts'));
    await compile(project, compiler, format, [file]);
    const { stdout } = await project.run('node', file.replace(/ts$/, 'js'), 'embedded-data');
    assert.equal(stdout, 'passed\n');
  }
}

async function compile(
  project: Project,
  compiler: string,
  format: string,
  files: readonly string[],
): Promise<void> {
  const types = ['--typeRoots', join(repositoryRoot, 'node_modules/@types'), '--types', 'node'];
  const flags = ['--strict', '--target', 'es2022', '--lib', 'es2022', '--module', format];
  await project.run('node', join(compiler, 'bin/tsc'), ...flags, ...types, ...files);
}
