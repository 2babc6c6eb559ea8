// Builds the three npm packages from the workspaces (docs/internals/design.md#packaging).
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../shared/set-up.mjs';
import { manifestOf, run, stagingFolder } from '../staging.mjs';
import { stageClient } from './client-package.mjs';
import { stageCommand } from './command-package.mjs';
import { stageTestKit } from './test-kit-package.mjs';

/** By workspace, a function that fills the folder `dist` and returns fields of package.json. */
const stagers = { client: stageClient, testing: stageTestKit, cli: stageCommand };

/**
 * Writes a tarball of each package. The workspaces are only read.
 * @param {string} output
 */
export async function buildPackages(output) {
  const folders = [];
  for (const [workspace, stage] of Object.entries(stagers)) {
    const folder = stagingFolder(`npm/${workspace}`);
    const fields = await stage(stagingFolder(`npm/${workspace}/dist`));
    const manifest = { ...commonFields(workspace), ...fields };
    writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    cpSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
    cpSync(join(root, 'packages', workspace, 'README.md'), join(folder, 'README.md'));
    for (const path of manifest.files) {
      if (path !== 'dist') cpSync(join(root, path), join(folder, path), { recursive: true });
    }
    folders.push(folder);
  }
  await run('npm', ['pack', '--loglevel=error', '--pack-destination', output, ...folders]);
}

/**
 * The fields that every published package has.
 * @param {string} workspace a folder in `packages`
 */
function commonFields(workspace) {
  const { name, description, keywords } = manifestOf(join(root, 'packages', workspace));
  const { version, license, repository, engines } = manifestOf(root);
  return {
    name,
    version,
    description,
    keywords,
    license,
    repository: { ...repository, directory: `packages/${workspace}` },
    engines,
    publishConfig: { access: 'public' },
    files: ['dist'],
    type: 'commonjs',
    sideEffects: false,
    types: './dist/index.d.ts',
  };
}
