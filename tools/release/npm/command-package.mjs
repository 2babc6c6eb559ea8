// `meerkat`: the command, and the client, the server and the test kit for programs. It has the
// files of the single executable, so that an installation downloads no tree of dependencies and
// runs the versions that were tested.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { root } from '../../shared/set-up.mjs';
import { architectures } from '../linux/targets.mjs';
import { thirdPartyLicenses } from '../linux/third-party-licenses.mjs';
import { copyCommand, manifestOf, movePaths } from '../staging.mjs';
import { stageClient } from './client-package.mjs';
import { writeDeclarations } from './declarations.mjs';
import { writeTestKit } from './test-kit-package.mjs';

const launcher = "#!/usr/bin/env node\nimport './node_modules/@meerkat/cli/bin/meerkat.js';\n";

/**
 * Writes the program, and returns the fields of package.json that describe it.
 * @param {string} dist
 */
export async function stageCommand(dist) {
  // Package managers leave this folder alone, unlike a node_modules at the top.
  copyCommand(join(dist, 'node_modules'));
  writeFileSync(join(dist, 'meerkat.mjs'), launcher, { mode: 0o755 });
  writeFileSync(join(dist, 'THIRD-PARTY-LICENSES'), await thirdPartyLicenses());
  await writeProviderTypes(dist);
  // A git address installs only one package, so this one contains the other two.
  for (const name of ['client', 'testing']) mkdirSync(join(dist, name));
  const { imports } = await stageClient(join(dist, 'client'));
  await writeTestKit(join(dist, 'testing'), '../client/index.js');
  await writeServer(join(dist, 'server'));
  const koffi = manifestOf(join(root, 'node_modules/koffi'));
  return {
    name: 'meerkat',
    sideEffects: true,
    bin: { meerkat: 'dist/meerkat.mjs' },
    ...entryFields(),
    imports: movePaths(imports, './dist/', './dist/client/'),
    // Only Kerberos needs native code.
    optionalDependencies: Object.fromEntries(
      Object.keys(architectures).map((arch) => [`@koromix/koffi-linux-${arch}`, koffi.version]),
    ),
  };
}

/** The files and entry points of an installation from git (`prepare.mjs`), moved to `dist`. */
function entryFields() {
  const { exports, typesVersions, files = [] } = manifestOf(root);
  const fields = {
    files: files.map((path) => (path === '.build/package' ? 'dist' : path)),
    exports: { ...exports, './dist/*': './dist/*' },
    typesVersions,
  };
  return movePaths(fields, './.build/package/', './dist/');
}

/**
 * Writes `meerkat/server`, which loads the bundle that the command runs.
 * @param {string} folder
 */
async function writeServer(folder) {
  const index = join(root, 'packages/server/src/published.ts');
  const names = Object.keys(/** @type {object} */ (await import(pathToFileURL(index).href)));
  const lines = [
    "const server = require('../node_modules/@meerkat/server/dist/bundle/run-server.js');",
    // `import` finds the names of a CommonJS module in its text.
    ...names.map((name) => `exports.${name} = server.${name};`),
  ];
  mkdirSync(folder);
  writeFileSync(join(folder, 'index.js'), `${lines.join('\n')}\n`);
  await writeDeclarations({ index }, folder);
}

/**
 * Writes the types for authentication providers, which the server loads.
 * @param {string} dist
 */
function writeProviderTypes(dist) {
  writeFileSync(join(dist, 'index.js'), '');
  const index = join(root, 'packages/server/src/published-types.ts');
  return writeDeclarations({ index }, dist);
}
