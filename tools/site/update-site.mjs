// `node tools/site/update-site.mjs <folder>`: replaces the site in a folder with the built one.
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { siteFolder } from './settings.mjs';

/** The files of the host, such as `.git`. */
const kept = /^(\..*|CNAME)$/;

const folder = process.argv[2] ?? fail('expected its folder as the argument');
if (!isSite(siteFolder)) fail('it is not built, run npm run docs first');
mkdirSync(folder, { recursive: true });
const replaced = readdirSync(folder).filter((name) => !kept.test(name));
if (replaced.length > 0 && !isSite(folder)) {
  fail(`${folder} has other files, expected an empty folder or an earlier site`);
}
for (const path of replaced) rmSync(join(folder, path), { recursive: true });
cpSync(siteFolder, folder, { recursive: true });

/** @param {string} path */
function isSite(path) {
  return existsSync(join(path, 'playground', 'worker.js'));
}

/**
 * @param {string} reason
 * @returns {never}
 */
function fail(reason) {
  console.error(`Cannot update the site: ${reason}`);
  process.exit(1);
}
