// The files of a release. `node tools/release/artifacts.mjs <kind> ...` builds those of some kinds.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildWhenNeeded } from '../build/parts.ts';
import { repositoryFiles } from '../checks/source-files.mjs';
import { contentHash } from '../shared/built-files.mjs';
import { installWhenNeeded, root } from '../shared/set-up.mjs';

/**
 * The kinds of artifacts. Each function fills an empty folder with the files to publish. The
 * modules are imported late, because they need the installed dependencies.
 * @type {Readonly<Record<string, (folder: string) => Promise<unknown>>>}
 */
export const builders = {
  npm: async (folder) => (await import('./npm/packages.mjs')).buildPackages(folder),
  executable: async (folder) => (await import('./linux/executables.mjs')).buildExecutables(folder),
  deb: async (folder) => {
    const { buildDebianPackages } = await import('./linux/debian-packages.mjs');
    return buildDebianPackages(folder, await buildArtifacts('executable'));
  },
};

/**
 * Builds the artifacts of one kind, unless no source has changed since their last build.
 * @param {string} kind a key of `builders`
 * @returns {Promise<string>} their folder, `.build/release/<kind>`
 */
export async function buildArtifacts(kind) {
  const build = builders[kind];
  if (build === undefined) {
    const kinds = Object.keys(builders).join(', ');
    throw new Error(`Cannot build artifacts: the kind is ${kind}, expected one of ${kinds}`);
  }
  const folder = join(root, '.build', 'release', kind);
  const stamp = join(root, '.build', `release-${kind}-sources`);
  const sources = sourcesHash();
  if ([folder, stamp].every(existsSync) && readFileSync(stamp, 'utf8') === sources) return folder;
  for (const path of [stamp, folder]) rmSync(path, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  installWhenNeeded();
  buildWhenNeeded('command');
  await build(folder);
  if (sources !== undefined) writeFileSync(stamp, sources);
  return folder;
}

/** A hash of the sources of all artifacts; undefined outside a git clone. */
function sourcesHash() {
  const files = repositoryFiles(['.'])?.filter((file) => !/^(bench|docs|tests)\//.test(file));
  return files && contentHash(files.map((file) => join(root, file)));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  // Not awaited, so that builders can import this module.
  void (async () => {
    for (const kind of process.argv.slice(2)) await buildArtifacts(kind);
  })();
}
