// `meerkat`, the command. It has the files of the single executable, so that an installation
// downloads no tree of dependencies and runs the versions that were tested.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../set-up.mjs';
import { architectures } from '../linux/targets.mjs';
import { thirdPartyLicenses } from '../linux/third-party-licenses.mjs';
import { copyCommand, manifestOf, stagingFolder } from '../staging.mjs';
import { writeDeclarations } from './declarations.mjs';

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
  const koffi = manifestOf(join(root, 'node_modules/koffi'));
  return {
    name: 'meerkat',
    sideEffects: true,
    bin: { meerkat: 'dist/meerkat.mjs' },
    // Only Kerberos needs native code.
    optionalDependencies: Object.fromEntries(
      Object.keys(architectures).map((arch) => [`@koromix/koffi-linux-${arch}`, koffi.version]),
    ),
  };
}

/**
 * Writes the types for authentication providers, which the server loads.
 * @param {string} dist
 */
function writeProviderTypes(dist) {
  const index = join(stagingFolder('npm/provider-types'), 'index');
  writeFileSync(`${index}.js`, '');
  writeFileSync(
    `${index}.d.ts`,
    "export type { AuthClient, AuthProvider } from '@meerkat/engine';\n",
  );
  return writeDeclarations({ index: `${index}.js` }, [], dist);
}
