import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { chdir } from 'node:process';
import { type TestContext, test } from 'node:test';
import { TestEnsemble } from '@meerkat/testing';
import { compileExamples } from '../../examples/compile-examples.ts';
import { blocksOfDocument, blocksOfTables } from '../../examples/example-blocks.ts';
import { runExample } from '../../examples/run-example.ts';
import { runProgramOk } from '../../harness/child-processes.ts';
import { repositoryRoot, temporaryDirectory } from '../../harness/paths.ts';
import { isInHistory, revisionOf, selectedReleases } from '../../support/releases.ts';

/*
 * Compiles and runs the examples and the programs in the pages of each release, unchanged, with the
 * present packages. They come from the history of the repository.
 */

/** They check their own results. `config-center` needs MariaDB and is only compiled. */
const examples = [
  'distributed-lock',
  'leader-election',
  'service-discovery',
  'two-phase-transfer',
  'work-queue',
];

/** The places of the programs in the pages of a release. */
interface Layout {
  /** Pages whose examples need only the common declarations. */
  readonly pages: readonly string[];
  /** The page with the equivalents of other clients. */
  readonly tables: string;
  /** Pages with fragments that only compile, and the tests that declare the names they use. */
  readonly fragments: Readonly<Record<string, string>>;
  readonly hasProgramsInReadme: boolean;
}

const presentLayout: Layout = {
  pages: ['docs/reference/testing.md', 'packages/client/README.md'],
  tables: 'examples/other-clients.md',
  fragments: {
    'docs/reference/client.md': 'tests/client-documents.test.ts',
    'docs/reference/recipes.md': 'tests/client-documents.test.ts',
  },
  hasProgramsInReadme: false,
};

/** The layout of the releases whose manual is one folder. */
const flatLayout: Layout = {
  pages: ['docs/testing.md', 'packages/client/README.md'],
  tables: 'examples/other-clients.md',
  fragments: {
    'docs/client.md': 'tests/client-documents.test.ts',
    'docs/recipes.md': 'tests/client-documents.test.ts',
  },
  hasProgramsInReadme: false,
};

/** The layout of the releases that have a guide. */
const guideLayout: Layout = {
  pages: ['docs/guide.md', 'docs/testing.md', 'docs/coming-from.md', 'packages/client/README.md'],
  tables: 'docs/coming-from.md',
  fragments: {
    'docs/client.md': 'tests/client-document.test.ts',
    'docs/recipes.md': 'tests/recipes-document.test.ts',
  },
  hasProgramsInReadme: true,
};

// Some programs write files.
chdir(temporaryDirectory('old-programs'));

for (const release of selectedReleases()) {
  const revision = revisionOf(release);
  const isKnown = isInHistory(revision);
  const has = (path: string): boolean => isInHistory(`${revision}:${path}`);
  const laterLayout = has('docs/reference') ? presentLayout : flatLayout;
  const layout = has('docs/guide.md') ? guideLayout : laterLayout;
  const { pages, tables, fragments } = layout;
  const skip = !isKnown && `this copy of the repository lacks ${revision}`;
  // Below the repository, so that the programs find the present packages.
  const name = `programs-of-${release}`;
  const folder = `tests/dist/${name}`;
  if (isKnown) extract(revision, layout, folder);

  test(`the examples of ${release} compile and run`, { skip, concurrency: true }, (t) =>
    checkExamples(t, join(repositoryRoot, folder)),
  );

  test(`the programs in the pages of ${release} compile and print their output`, {
    skip,
  }, async (t) => {
    const blocks = [
      ...pages.flatMap((page) => blocksOfDocument(`${folder}/${page}`)),
      ...Object.keys(fragments)
        .flatMap((page) => blocksOfDocument(`${folder}/${page}`))
        .filter(({ isRun }) => isRun),
      ...blocksOfTables(`${folder}/${tables}`),
    ];
    const { examples: programs, problems } = compileExamples(`${name}/pages`, blocks);
    assert.equal(problems, '');
    const runnable = programs.filter(({ isRun }) => isRun);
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
    for (const [page, testFile] of Object.entries(fragments)) {
      const source = readFileSync(join(repositoryRoot, folder, testFile), 'utf8');
      const surroundings = /^const surroundings = `([^`]*)`/m.exec(source)?.[1] ?? '';
      // OpenTelemetry is not installed in this repository.
      const blocks = blocksOfDocument(`${folder}/${page}`).filter(
        ({ code }) => !code.includes('@opentelemetry/api'),
      );
      assert.ok(blocks.length > 5);
      assert.equal(compileExamples(`${name}/fragments`, blocks, surroundings).problems, '');
    }
  });

  if (!isKnown || layout.hasProgramsInReadme) {
    test(`the programs in the README of ${release} run`, { skip }, () =>
      checkReadme(join(repositoryRoot, folder)),
    );
  }
}

/** The pages of 0.5.0 have only a fragment for its new option. Never adapt this program. */
const defaultAclProgram = `
  import { connect, creatorAllAcl } from '@meerkat/client';
  import { Mutex } from '@meerkat/client/recipes';
  const [, servers] = process.argv;
  const zk = await connect(servers + '/shop', {
    auth: [{ scheme: 'digest', auth: 'shop:secret' }],
    defaultAcl: creatorAllAcl,
    createChroot: true,
  });
  await zk.create('/parent/child', '', { parents: 'persistent' });
  await zk.multi([{ op: 'create', path: '/multi' }]);
  const lock = await new Mutex(zk, '/lock').acquire();
  const other = await connect(servers + '/shop');
  for (const path of ['/', '/parent', '/parent/child', '/multi', lock.path]) {
    await other.getData(path).catch((error) => console.log(error.name));
  }
  await Promise.all([zk.close(), other.close()]);`;

test('a program of 0.5.0 keeps its znodes private with defaultAcl', async (t) => {
  const ensemble = await TestEnsemble.start();
  t.after(() => ensemble.close());
  const args = ['--input-type=module', '-e', defaultAclProgram, ensemble.connectString];
  const { stdout } = await runProgramOk(process.execPath, args, { cwd: repositoryRoot });
  assert.equal(stdout, 'NoAuthError\n'.repeat(5));
});

function extract(revision: string, { pages, fragments }: Layout, folder: string): void {
  const git = (...args: string[]): string =>
    execFileSync('git', args, { cwd: repositoryRoot, encoding: 'utf8' });
  const paths = [
    'examples',
    'README.md',
    'tsconfig.base.json',
    ...pages,
    ...Object.entries(fragments).flat(),
  ];
  rmSync(join(repositoryRoot, folder), { recursive: true, force: true });
  for (const file of git('ls-tree', '-r', '--name-only', revision, ...paths).match(/.+/g) ?? []) {
    const path = join(repositoryRoot, folder, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, git('show', `${revision}:${file}`));
  }
}

async function checkExamples(t: TestContext, folder: string): Promise<void> {
  // The references to the sources of the packages are not inherited, and their paths are replaced.
  const client = join(repositoryRoot, 'packages/client/dist');
  const paths = {
    'meerkat/client': [join(client, 'index.d.ts')],
    'meerkat/client/recipes': [join(client, 'recipes/index.d.ts')],
  };
  const project = join(folder, 'examples/tsconfig.present.json');
  writeFileSync(
    project,
    JSON.stringify({ extends: './tsconfig.json', compilerOptions: { paths } }),
  );
  await runProgramOk(join(repositoryRoot, 'node_modules/.bin/tsc'), ['-p', project]);
  const runs = examples.map((example) =>
    t.test(`the example ${example} succeeds`, async () => {
      const main = join(folder, 'examples/dist', example, 'main.js');
      // Without a connect string, an example starts its own server.
      await runProgramOk(process.execPath, [main], { env: { ZK_CONNECT: '' } });
    }),
  );
  await Promise.all(runs);
}

async function checkReadme(folder: string): Promise<void> {
  const text = readFileSync(join(folder, 'README.md'), 'utf8');
  const programs = [...text.matchAll(/^```js\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code);
  assert.equal(programs.length, 2);
  const ensemble = await TestEnsemble.start();
  try {
    for (const [index, code] of programs.entries()) {
      const path = join(folder, `readme-${index}.mjs`);
      writeFileSync(path, code.replaceAll('127.0.0.1:2181', ensemble.connectString));
      await runProgramOk(process.execPath, [path]);
    }
    assert.equal((await (await ensemble.client()).getData('/counter')).text, '1');
  } finally {
    await ensemble.close();
  }
}
