import assert from 'node:assert/strict';
import { join } from 'node:path';
import { blocksOfDocument } from '../examples/example-blocks.ts';
import { scriptsOf } from '../guides.ts';
import { repositoryRoot } from '../paths.ts';
import type { Project } from './project.ts';

const typeRoots = join(repositoryRoot, 'node_modules/@types');

/** Checks that the program of the manual starts a server, uses it, and ends by itself. */
export async function assertRunsExample(project: Project, node = 'node'): Promise<void> {
  project.write('embedded.mts', blocksOfDocument('docs/guides/installing.md')[0]?.code ?? '');
  const { stdout, stderr } = await project.run(node, 'embedded.mts');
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

/** Checks the types in the files of the guide for programmers, and runs its test. */
export async function assertRunsGuide(project: Project): Promise<void> {
  const page = 'guides/programming.md';
  const files = ['service.ts', 'main.ts', 'service.test.ts'];
  const blocks = blocksOfDocument(`docs/${page}`);
  assert.equal(blocks.length, files.length);
  for (const [index, file] of files.entries()) project.write(file, blocks[index]?.code ?? '');
  const commands = [...scriptsOf(page).values()].flatMap((script) => script.split('\n'));
  const wordsOf = (start: string) =>
    commands.find((line) => line.startsWith(start))?.split(' ') ?? assert.fail(`no ${start}`);
  await project.run(...wordsOf('npm pkg set'));
  const { stdout } = await project.run(...wordsOf('node --test'));
  assert.match(stdout, /^\S+ pass 1$/m);
  // The clone lends its compiler and its types of Node.js. `*.ts` would match other programs.
  const flags = wordsOf('npx tsc').slice(2, -1);
  const compiler = join(repositoryRoot, 'node_modules/typescript/bin/tsc');
  await project.run('node', compiler, ...flags, '--typeRoots', typeRoots, ...files);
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
  const types = ['--typeRoots', typeRoots, '--types', 'node'];
  const flags = ['--strict', '--target', 'es2022', '--lib', 'es2022', '--module', format];
  await project.run('node', join(compiler, 'bin/tsc'), ...flags, ...types, ...files);
}
