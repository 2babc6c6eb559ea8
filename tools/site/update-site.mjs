// `node tools/site/update-site.mjs <folder>`: replaces the site in a folder with the built one. The
// playgrounds of releases are never changed, because shared links depend on them.
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { siteFolder } from './settings.mjs';

/** The files of the host, such as `.git`, and the playgrounds of releases. */
const kept = /^(\..*|CNAME|playground\/\d+\.\d+\.\d+)$/;

const folder = process.argv[2] ?? fail('expected its folder as the argument');
if (!isSite(siteFolder)) fail('it is not built, run npm run docs first');
mkdirSync(folder, { recursive: true });
const replaced = readdirSync(folder)
  .flatMap((name) =>
    name === 'playground'
      ? readdirSync(join(folder, name)).map((file) => join(name, file))
      : [name],
  )
  .filter((path) => !isKept(path));
if (replaced.length > 0 && !isSite(folder)) {
  fail(`${folder} has other files, expected an empty folder or an earlier site`);
}
for (const path of replaced) rmSync(join(folder, path), { recursive: true });
cpSync(siteFolder, folder, {
  recursive: true,
  filter: (source, target) => !(isKept(relative(siteFolder, source)) && existsSync(target)),
});

/** @param {string} path from the top of the site */
function isKept(path) {
  return kept.test(path.replaceAll(sep, '/'));
}

/** @param {string} path */
function isSite(path) {
  return existsSync(join(path, 'playground', 'open-release.js'));
}

/**
 * @param {string} reason
 * @returns {never}
 */
function fail(reason) {
  console.error(`Cannot update the site: ${reason}`);
  process.exit(1);
}
