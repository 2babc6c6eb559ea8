// The licenses that must accompany the copies of Node.js and the libraries in the executable.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifestOf, run } from '../staging.mjs';

/**
 * Returns the licenses of all packages that the command depends on.
 * @param {string[]} others the folders of more packages, for example that of Node.js
 * @throws when a package has no license
 */
export async function thirdPartyLicenses(...others) {
  const args = ['ls', '--all', '--parseable', '--omit=dev', '--workspace=packages/cli'];
  const folders = (await run('npm', args))
    .split('\n')
    .filter((folder) => /\/node_modules\/(?!@meerkat\/)/.test(folder));
  const sections = new Set([...others, ...folders.sort()].map(sectionOf));
  return [...sections].join(`\n${'='.repeat(80)}\n\n`);
}

/** @param {string} folder */
function sectionOf(folder) {
  const { name, version, license } = manifestOf(folder);
  const texts = readdirSync(folder)
    .filter((file) => /^(licen[cs]e|copying|copyright|notice)/i.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8').trim());
  if (texts.length === 0) {
    if (license === undefined) throw new Error(`Cannot distribute ${name}: it has no license`);
    texts.push(`License: ${license}`, ...licenseInReadme(folder));
  }
  return `${name} ${version}\n\n${texts.join('\n\n')}\n`;
}

/**
 * The end of the README from its heading about the license, if there is one.
 * @param {string} folder
 */
function licenseInReadme(folder) {
  return readdirSync(folder)
    .filter((file) => /^readme/i.test(file))
    .flatMap((file) => /^#+ licen[cs].*/ims.exec(readFileSync(join(folder, file), 'utf8')) ?? []);
}
