import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { chdir } from 'node:process';
import { test } from 'node:test';
import { compileExamples } from '../support/examples/compile-examples.ts';
import {
  blocksOfDocument,
  blocksOfPackage,
  blocksOfTables,
} from '../support/examples/example-blocks.ts';
import { runExample } from '../support/examples/run-example.ts';
import { repositoryRoot, temporaryDirectory } from '../support/paths.ts';

/* Compiles and runs the examples in documents and doc comments. */

const blocks = [
  // `client-documents.test.ts` compiles the other examples of these two pages.
  ...['docs/reference/client.md', 'docs/reference/recipes.md']
    .flatMap(blocksOfDocument)
    .filter(({ isRun }) => isRun),
  ...blocksOfTables('examples/other-clients.md'),
  ...blocksOfDocument('packages/client/README.md'),
  ...blocksOfPackage('client'),
  ...blocksOfPackage('testing'),
];
const { examples, problems, undeclared } = compileExamples('examples-of-the-documents', blocks);
// Some of them write files.
chdir(temporaryDirectory('examples'));

test('examples in documents and doc comments compile', () => {
  assert.equal(problems, '');
  assert.ok(blocks.length > 40);
});

test('node-zookeeper-client has the methods named in examples/other-clients.md', () => {
  const page = readFileSync(join(repositoryRoot, 'examples/other-clients.md'), 'utf8');
  const zookeeper = createRequire(import.meta.url)('node-zookeeper-client') as {
    createClient(servers: string): Record<string, unknown>;
  };
  const client = zookeeper.createClient('127.0.0.1:2181');
  const names = [...page.matchAll(/`client\.(\w+)\(/g)].map(([, name = '']) => name);
  assert.ok(names.length > 15);
  for (const name of names) assert.equal(typeof client[name], 'function', name);
});

for (const example of examples.filter(({ isRun }) => isRun)) {
  test(`the example at ${example.where} prints its documented output`, {
    timeout: 20_000,
  }, async () => {
    const { end, error, output } = await runExample(example, undeclared);
    if (end === 'failed') throw error;
    if (!example.isEndless) assert.equal(end, 'ended');
    if (example.output !== null) assert.equal(output, example.output);
  });
}
