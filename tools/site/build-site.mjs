// `npm run docs [-- --serve] [--port N] [--base /path/]`: builds the documentation site.
import { spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { buildWhenNeeded } from '../build/parts.ts';
import { installWhenNeeded, root } from '../shared/set-up.mjs';
import { writePages } from './pages.mjs';
import { serveSite } from './serve-site.mjs';
import { pagesFolder, siteFolder, toolsFolder } from './settings.mjs';

const { values } = parseArgs({
  options: {
    base: { type: 'string', default: '/' },
    serve: { type: 'boolean' },
    port: { type: 'string', default: '0' },
  },
});
const { base, serve, port } = values;
if (!/^\/([\w.-]+\/)*$/.test(base)) {
  console.error(`Cannot build the site: --base is ${base}, expected a path like / or /meerkat/`);
  process.exit(2);
}

installWhenNeeded();
installWhenNeeded(toolsFolder);
buildWhenNeeded('playground');
for (const folder of [pagesFolder, siteFolder]) rmSync(folder, { recursive: true, force: true });
await writePages();
generate('typedoc/bin/typedoc', ['--out', join(pagesFolder, 'api')]);
generate('vitepress/bin/vitepress.js', ['build', '--base', base]);
cpSync(join(root, 'packages/console/dist/playground'), join(siteFolder, 'playground'), {
  recursive: true,
});

console.log(`The site is in ${relative(root, siteFolder)}.`);
if (serve) console.log(`Serving ${await serveSite(base, Number(port))} until Ctrl-C.`);
else console.log('To read it: npm run docs -- --serve');

/**
 * Runs a generator, and exits if it fails.
 * @param {string} program
 * @param {readonly string[]} args
 */
function generate(program, args) {
  const { status } = spawnSync(process.execPath, [join('node_modules', program), ...args], {
    cwd: toolsFolder,
    stdio: 'inherit',
  });
  if (status === 0) return;
  console.error(`Cannot build the site: ${program} failed, see the errors above`);
  process.exit(1);
}
