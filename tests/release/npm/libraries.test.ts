import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { TestEnsemble } from '@meerkat/testing';
import { type BuildOptions, build } from 'esbuild';
import { repositoryRoot, runnersPath, temporaryDirectory } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { consumerPath, oldestNodePath } from '../../support/release/consumers.ts';
import { assertCompilesEmbedding } from '../../support/release/embedding.ts';
import { Project } from '../../support/release/project.ts';

/* The installed client and test kit with runtimes, test runners, compilers and a bundler. */

const project = await Project.create(
  '@meerkat/client',
  '@meerkat/testing',
  'meerkat',
  '@types/node',
);
const ensemble = await TestEnsemble.start();
after(() => ensemble.close());

const runtimes = [
  { name: 'The oldest Node', path: oldestNodePath, args: [] },
  { name: 'Bun', path: consumerPath(`bun-${process.arch}/bin/bun`), args: ['--no-install'] },
  {
    name: 'Deno',
    path: consumerPath(`deno-${process.arch}/deno`),
    args: ['run', '--allow-all', '--cached-only'],
  },
];

for (const { name, path, args } of runtimes) {
  peerTest(`${name} runs the packages with import and require`, ['npm-consumers'], async (t) => {
    t.diagnostic(`started ${await versionOf(path)} with ${project.installed().join(', ')}`);
    await Promise.all(['main.mjs', 'main.cjs'].map((file) => assertPasses(path, ...args, file)));
  });
}

for (const [format, extension, flags] of [
  ['CommonJS, without flags or transforms', 'cjs', []],
  ['ES modules', 'mjs', ['--experimental-vm-modules']],
] as const) {
  peerTest(`Jest runs tests in ${format}`, ['jest'], async (t) => {
    const jest = ['node', ...flags, join(runnersPath, 'node_modules/jest/bin/jest.js')];
    t.diagnostic(`started Jest ${await versionOf(...jest)}`);
    const { stderr } = await project.run(...jest, `--testMatch=**/*.spec.${extension}`);
    assert.match(stderr, /Tests: +1 passed, 1 total/);
  });
}

peerTest('Vitest runs tests with the packages', ['vitest'], async (t) => {
  const vitest = ['node', join(runnersPath, 'node_modules/vitest/vitest.mjs')];
  t.diagnostic(`started ${await versionOf(...vitest)}`);
  const { stdout } = await project.run(...vitest, 'run', '--globals', 'suite.spec.mjs');
  assert.match(stdout, /Tests +1 passed \(1\)/);
});

const compilers = [
  ...['5.6', '5.9', '6'].map((version) => ({
    version,
    folder: consumerPath(`typescript-${version}`),
  })),
  { version: '7', folder: join(repositoryRoot, 'node_modules/typescript') },
];

const compilations = [
  { file: 'application.mts', flags: ['--module', 'nodenext'] },
  { file: 'application.ts', flags: ['--module', 'commonjs'] },
  { file: 'application.cts', flags: ['--module', 'node16', '--skipLibCheck'] },
  { file: 'application.mts', flags: ['--module', 'preserve', '--skipLibCheck'] },
];

for (const { version, folder } of compilers) {
  peerTest(
    `TypeScript ${version} compiles a strict program that runs`,
    ['npm-consumers'],
    async (t) => {
      const tsc = ['node', join(folder, 'bin/tsc')];
      const strict = [
        '--strict',
        '--exactOptionalPropertyTypes',
        '--target',
        'es2022',
        '--lib',
        'es2022',
      ];
      t.diagnostic(`started tsc ${await versionOf(...tsc)}`);
      for (const { file } of compilations) project.write(file, project.read('application.ts'));
      const runs = compilations.map(async ({ file, flags }, index) => {
        const output = `typescript-${version}-${index}`;
        await project.run(...tsc, ...strict, ...flags, '--outDir', output, file);
        await assertPasses('node', join(output, file.replace(/ts$/, 'js')), ensemble.connectString);
        t.diagnostic(`compiled and ran ${file} ${flags.join(' ')}`);
      });
      await Promise.all(runs);
      await assertCompilesEmbedding(project, folder);
    },
  );
}

for (const [format, file] of [
  ['esm', 'bundle.mjs'],
  ['cjs', 'bundle.cjs'],
] as const) {
  test(`a bundle of esbuild in the format ${format} runs without node_modules`, async (t) => {
    const outfile = join(temporaryDirectory('bundle'), file);
    t.diagnostic(`bundled ${await bundle(project, 'application.ts', { format, outfile })} bytes`);
    await assertPasses('node', outfile, ensemble.connectString);
  });
}

test('a bundle that both imports and requires the packages has each class once', async () => {
  await bundle(project, 'main.mjs', { outfile: 'mixed.cjs' });
  await assertPasses('node', 'mixed.cjs');
});

test('a bundle with only NoNodeError is smaller than 5 KB', async (t) => {
  project.write(
    'error.mjs',
    "import { NoNodeError } from '@meerkat/client'; console.log(new NoNodeError().code);",
  );
  const sizeBytes = await bundle(project, 'error.mjs', { format: 'esm', outfile: 'small.mjs' });
  t.diagnostic(`bundled ${sizeBytes} bytes`);
  assert.ok(sizeBytes < 5000);
  assert.equal((await project.run('node', 'small.mjs')).stdout, '-101\n');
});

test('the recipes and the entry point for browsers bundle without modules of Node', async () => {
  project.write(
    'page.mjs',
    "export * as a from '@meerkat/client/browser'; export * as b from '@meerkat/client/recipes';",
  );
  await bundle(project, 'page.mjs', { platform: 'browser', format: 'esm', outfile: 'page.js' });
});

peerTest(
  'optional packages are named when missing, and used when installed',
  ['openssl', 'krb5kdc'],
  async () => {
    const own = await Project.create('@meerkat/client');
    await own.run(
      ...'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -keyout key -out cert'.split(' '),
    );
    await own.run(
      ...'openssl pkcs12 -export -legacy -nokeys -in cert -passout pass:secret -out trust.p12'.split(
        ' ',
      ),
    );
    await bundle(own, 'optional-packages.mjs', { outfile: 'bundle.cjs' });
    const assertPrints = async (pattern: RegExp) => {
      for (const file of ['optional-packages.mjs', 'bundle.cjs']) {
        assert.match((await own.run('node', file)).stdout, pattern);
      }
    };
    await assertPrints(/npm install node-forge.*\n.*npm install koffi/);
    await own.run('npm', 'install', '--ignore-scripts', 'node-forge', 'koffi');
    await assertPrints(/^fulfilled\n.*key ?tab/i);
  },
);

/** Runs a program of `testdata`, which must not cause a warning either. */
async function assertPasses(...command: readonly string[]): Promise<void> {
  const { stdout, stderr } = await project.run(...command);
  assert.deepEqual({ stdout, stderr }, { stdout: 'passed\n', stderr: '' });
}

async function versionOf(...command: readonly string[]): Promise<string> {
  return (await project.run(...command, '--version')).stdout.replace(/\n.*/s, '');
}

/** Writes a minified bundle and returns its size in bytes. */
async function bundle({ folder }: Project, entry: string, options: BuildOptions): Promise<number> {
  const { warnings, metafile } = await build({
    absWorkingDir: folder,
    entryPoints: [entry],
    bundle: true,
    minify: true,
    platform: 'node',
    target: 'node26',
    ...options,
    metafile: true,
  });
  assert.deepEqual(warnings, []);
  return Object.values(metafile.outputs).reduce((sum, { bytes }) => sum + bytes, 0);
}
