import assert from 'node:assert/strict';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { chdir } from 'node:process';
import { type TestContext, test } from 'node:test';
import { buildSync } from 'esbuild';
import { runProgramOk } from '../../support/child-processes.ts';
import { compileExamples } from '../../support/examples/compile-examples.ts';
import { blocksOfDocument, blocksOfTables } from '../../support/examples/example-blocks.ts';
import { runExample } from '../../support/examples/run-example.ts';
import { repositoryRoot, temporaryDirectory } from '../../support/paths.ts';
import {
  isInHistory,
  newestRelease,
  readReleaseFile,
  releaseFiles,
  releaseRevision,
} from '../../support/releases.ts';
import { typeErrorsIn } from '../../support/type-errors.ts';
import { removals, unlistedErrors } from './manual/removed-names.ts';

/*
 * Compiles and runs the examples and the programs in the pages of the newest release, unchanged,
 * with the present packages. They come from the history of the repository. Only a name that the
 * changelog lists as removed may keep a program from compiling, and that program is not run.
 */

/** They check their own results. `config-center` needs MariaDB and is only compiled. */
const examples = [
  'distributed-lock',
  'leader-election',
  'service-discovery',
  'two-phase-transfer',
  'work-queue',
];

/** Pages whose examples need only the common declarations. */
const pages = ['packages/client/README.md'];

/** The page with the equivalents of other clients. */
const tables = 'examples/other-clients.md';

/** Pages with fragments that only compile. */
const fragmentPages = ['docs/reference/client.md', 'docs/reference/recipes.md'];

/** The test that declares the names which the fragments use, by its path in the release. */
const fragmentsTest = 'tests/client-documents.test.ts';

// Some programs write files.
chdir(temporaryDirectory('old-programs'));

const release = newestRelease;
const skip = !isInHistory(releaseRevision) && `this clone lacks ${releaseRevision}`;
// Below the repository, so that the programs find the present packages.
const name = `programs-of-${release}`;
const folder = `.build/${name}`;
if (!skip) extract();

test(`the examples of ${release} compile and run`, { skip, concurrency: true }, (t) =>
  checkExamples(t, join(repositoryRoot, folder)),
);

test(`the programs in the pages of ${release} compile and print their output`, {
  skip,
}, async (t) => {
  const blocks = [
    ...pages.flatMap((page) => blocksOfDocument(`${folder}/${page}`)),
    ...fragmentPages
      .flatMap((page) => blocksOfDocument(`${folder}/${page}`))
      .filter(({ isRun }) => isRun),
    ...blocksOfTables(`${folder}/${tables}`),
  ];
  const { examples: programs, problems } = compileExamples(`${name}/pages`, blocks);
  assert.deepEqual(unlistedErrors(removals, problems), []);
  const runnable = programs.filter(({ isRun, where }) => isRun && !problems.includes(`${where}(`));
  assert.ok(runnable.length > 10);
  for (const program of runnable) {
    await t.test(`the program at ${program.where} runs`, async () => {
      const { end, error, output } = await runExample(program, []);
      assert.ifError(error);
      assert.equal(end, 'ended');
      if (program.output !== null) assert.equal(output, program.output);
    });
  }
});

test(`the fragments in the pages of ${release} compile`, { skip }, () => {
  const source = readFileSync(join(repositoryRoot, folder, fragmentsTest), 'utf8');
  const surroundings = /^const surroundings = `([^`]*)`/m.exec(source)?.[1] ?? '';
  for (const page of fragmentPages) {
    // OpenTelemetry is not installed in this repository.
    const blocks = blocksOfDocument(`${folder}/${page}`).filter(
      ({ code }) => !code.includes('@opentelemetry/api'),
    );
    assert.ok(blocks.length > 5);
    const { problems } = compileExamples(`${name}/fragments`, blocks, surroundings);
    assert.deepEqual(unlistedErrors(removals, problems), []);
  }
});

function extract(): void {
  const paths = ['examples', ...pages, ...fragmentPages, fragmentsTest];
  rmSync(join(repositoryRoot, folder), { recursive: true, force: true });
  for (const file of releaseFiles(...paths)) {
    const path = join(repositoryRoot, folder, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, readReleaseFile(file));
  }
}

async function checkExamples(t: TestContext, folder: string): Promise<void> {
  // Below a package.json of its own, an example cannot import the clone by the name `meerkat`.
  for (const manifest of globSync(join(folder, 'examples/*/package.json'))) rmSync(manifest);
  const sources = globSync(join(folder, 'examples/**/*.ts'));
  const problems = typeErrorsIn(sources);
  assert.deepEqual(unlistedErrors(removals, problems), []);
  // The examples of 0.8.0 were run compiled, and one of them starts the file `provider.js`.
  buildSync({
    entryPoints: sources,
    outdir: join(folder, 'dist'),
    bundle: true,
    packages: 'external',
    format: 'esm',
    tsconfigRaw: {},
  });
  const runnable = examples.filter((example) => !problems.includes(`/examples/${example}/`));
  const runs = runnable.map((example) =>
    t.test(`the example ${example} succeeds`, async () => {
      const main = join(folder, 'dist', example, 'main.js');
      // Without a connect string, an example starts its own server.
      await runProgramOk(process.execPath, [main], { env: { ZK_CONNECT: '' } });
    }),
  );
  await Promise.all(runs);
}
