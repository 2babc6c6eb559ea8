// npm's scripts `prepare` and `postpack`. When npm packs this folder, as it does for an
// installation from a git address, the package `meerkat` gets its bundles. After `npm ci`, for a
// link to the clone and after `npm pack`, the entry points of the package lead to the sources.
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { installWhenNeeded, linkLibraries, packageFolder, root } from '../shared/set-up.mjs';

/** npm passes its options on. These describe the user's installation, not those of the build. */
const foreignOptions =
  /^npm_config_(global|location|omit|only|production|workspaces?|install_strategy|bin_links|dry_run|package_lock(_only)?|allow_scripts)$/i;

const { env } = process;

if (env.npm_lifecycle_event === 'prepare' && isRoot(env.npm_package_resolved)) {
  if (env.npm_config_global === 'true' || env.npm_config_location === 'global') removeGlobalLink();
  for (const name of Object.keys(env)) if (foreignOptions.test(name)) delete env[name];
  // `npm ci` runs this script again, which would then build the package a second time.
  delete env.npm_package_resolved;
  installWhenNeeded();
  await buildPackage(packageFolder);
} else {
  linkLibraries();
}

/** @param {string | undefined} path */
function isRoot(path) {
  return path !== undefined && existsSync(path) && realpathSync(path) === root;
}

/**
 * npm runs `npm install` in its temporary clone, and passes on `--global`. That installs no
 * dependencies, and replaces the folder for the package with a link to the clone. npm would unpack
 * the package through the link, and then delete it: https://github.com/npm/cli/issues/3692.
 */
function removeGlobalLink() {
  const lib = process.platform === 'win32' ? '' : 'lib';
  const folder = join(env.npm_config_global_prefix ?? '', lib, 'node_modules', 'meerkat');
  if (!isRoot(folder) || !lstatSync(folder).isSymbolicLink()) return;
  rmSync(folder);
  mkdirSync(folder);
}

/** @param {string} dist gets the files that the package of a release has in `dist` */
async function buildPackage(dist) {
  const { stageCommand } = await import('../release/npm/command-package.mjs');
  const { movePaths } = await import('../release/staging.mjs');
  rmSync(dist, { recursive: true, force: true });
  const imports = movePaths((await stageCommand(dist)).imports, './dist/', './');
  // The package.json of the repository has other values.
  writeFileSync(join(dist, 'package.json'), JSON.stringify({ type: 'commonjs', imports }));
  // The native code for Kerberos. As a dependency, it would be lost with the folder of the package.
  const native = join('node_modules', '@koromix');
  if (!existsSync(join(root, native))) return;
  cpSync(join(root, native), join(dist, native), { recursive: true });
}
