import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from '../../support/paths.ts';
import { peerTest } from '../../support/peers.ts';
import { consumerPath } from '../../support/release/consumers.ts';
import { Project } from '../../support/release/project.ts';
import { releasedTarballs } from '../../support/release/registry.ts';

/* The files and manifests of the npm packages. */

const names = ['@meerkat/client', '@meerkat/testing', 'meerkat'];
const project = await Project.create(...names);

test('the client installs no other package and takes less than 1 MB', async (t) => {
  const alone = await Project.create('@meerkat/client');
  assert.deepEqual(alone.installed(), ['@meerkat/client']);
  const { sizeBytes } = alone.contentsOf('@meerkat/client');
  t.diagnostic(`installed ${sizeBytes} bytes`);
  assert.ok(sizeBytes < 1_000_000);
  await alone.run(
    'node',
    '--eval',
    "require('@meerkat/client'); require('@meerkat/client/recipes')",
  );
});

for (const name of names) {
  const read = (file: string) => project.read(`node_modules/${name}/${file}`);

  test(`${name} has a license, a README, a complete manifest and no install script`, () => {
    assert.match(read('LICENSE'), /Apache License/);
    assert.ok(read('README.md').startsWith(`# ${name}\n`));
    const manifest = JSON.parse(read('package.json')) as object;
    const fields = ['description', 'keywords', 'license', 'repository', 'engines'];
    for (const field of [...fields, 'sideEffects', 'publishConfig'])
      assert.ok(field in manifest, field);
    for (const field of ['private', 'scripts']) assert.ok(!(field in manifest), field);
  });

  test(`${name} has no leftovers of the build`, (t) => {
    const { files, sizeBytes } = project.contentsOf(name);
    t.diagnostic(`installed ${files.length} files with ${sizeBytes} bytes`);
    for (const file of files) {
      assert.doesNotMatch(file, /\.(map|tsbuildinfo|log)$|\.test\.|(?<!\.d)\.tsx?$|testdata/);
      assert.ok(!/^\/[/*]# sourceMappingURL=/m.test(read(file)), `${file} names a source map`);
      assert.ok(!read(file).includes(`${repositoryRoot}packages`), `${file} names the clone`);
    }
  });
}

test('import and require provide the exports of the sources', async () => {
  const subpaths = ['', '/browser', '/recipes', '/opentelemetry'];
  for (const entry of [...subpaths.map((path) => `@meerkat/client${path}`), '@meerkat/testing']) {
    const exported = Object.keys((await import(entry)) as object).join();
    await project.run(
      'node',
      '--input-type=module',
      '--eval',
      `import { ${exported} } from '${entry}'`,
    );
    const { stdout } = await project.run(
      'node',
      '-p',
      `Object.keys(require('${entry}')).sort().join()`,
    );
    assert.equal(stdout.trim(), exported);
  }
});

peerTest('publint and Are the Types Wrong report nothing', ['npm-consumers'], async (t) => {
  for (const tarball of await releasedTarballs()) {
    const [lint, types] = await Promise.all([
      project.run('node', consumerPath('publint/src/cli.js'), 'run', '--strict', tarball),
      project.run(
        'node',
        consumerPath('@arethetypeswrong/cli/dist/index.js'),
        '--no-definitely-typed',
        tarball,
      ),
    ]);
    assert.match(lint.stdout, /All good/);
    assert.match(types.stdout, /No problems found/);
    t.diagnostic(`checked ${basename(tarball)}, ${statSync(tarball).size} bytes`);
  }
});

test('no workspace can be published', () => {
  const packages = join(repositoryRoot, 'packages');
  for (const name of readdirSync(packages)) {
    assert.match(readFileSync(join(packages, name, 'package.json'), 'utf8'), /"private": true/);
  }
});

test('npx downloads no package in a clone, even before the first installation', async () => {
  const clone = await Project.create();
  clone.write('.npmrc', readFileSync(join(repositoryRoot, '.npmrc'), 'utf8'));
  await assert.rejects(clone.run('npx', 'meerkat', '--version'), /canceled/);
});
