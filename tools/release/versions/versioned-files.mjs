// The files that contain the version of Meerkat.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../shared/set-up.mjs';

/**
 * @typedef {object} Manifest a package.json, a lock file, or an entry of a lock file
 * @property {string} [version]
 * @property {Record<string, Manifest>} [packages]
 */

/** Files other than manifests, with the places of the version. */
const patterns = {
  'deploy/helm/meerkat/Chart.yaml': /(?<=^(version|appVersion): ).+/gm,
  'packages/playground/src/page/base/version.ts': /(?<=version = ')[^']+/g,
};

/**
 * Returns the new text of each file that has another version than `version`, by its path.
 * @param {string} version
 * @returns {Map<string, string>}
 */
export function versionChanges(version) {
  const lock = /** @type {Manifest} */ (JSON.parse(readSource('package-lock.json')));
  const manifests = workspacesOf(lock).map(([folder]) => join(folder, 'package.json'));
  /** @type {Map<string, string>} */
  const texts = new Map();
  for (const path of [...manifests, 'package-lock.json']) {
    texts.set(path, withVersion(readSource(path), version));
  }
  for (const [path, pattern] of Object.entries(patterns)) {
    const text = readSource(path);
    if (text.search(pattern) < 0) throw new Error(`Cannot find the version in ${path}`);
    texts.set(path, text.replace(pattern, version));
  }
  return new Map([...texts].filter(([path, text]) => text !== readSource(path)));
}

/** @param {string} path from the top of the repository */
export function readSource(path) {
  return readFileSync(join(root, path), 'utf8');
}

/**
 * @param {string} text of a package.json or a lock file
 * @param {string} version also for the dependencies between workspaces
 */
function withVersion(text, version) {
  const linked = text.replace(/(?<="@meerkat\/[\w-]+": ")\d[^"]*/g, version);
  const manifest = /** @type {Manifest} */ (JSON.parse(linked));
  manifest.version = version;
  for (const [, workspace] of workspacesOf(manifest)) workspace.version = version;
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

/** @param {Manifest} lock */
function workspacesOf({ packages = {} }) {
  return Object.entries(packages).filter(([folder]) => !folder.includes('node_modules'));
}
