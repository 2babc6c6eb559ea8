// `npm run release -- --dry-run`: builds the files of a release and tests their installation.
// No step publishes anything.
import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { installWhenNeeded, root } from '../set-up.mjs';
import { buildArtifacts, builders } from './artifacts.mjs';

const output = join(root, '.build', 'release');

/** @type {readonly { title: string, run: () => unknown }[]} */
const steps = [
  { title: 'Install the tools', run: installTools },
  { title: 'Remove earlier files', run: () => rmSync(output, { recursive: true, force: true }) },
  ...Object.keys(builders).map((kind) => ({
    title: `Build: ${kind}`,
    run: () => buildArtifacts(kind),
  })),
  { title: 'Test the installations', run: testInstallations },
  { title: 'Files of the release', run: listFiles },
];

if (process.argv.slice(2).join(' ') !== '--dry-run') {
  console.error('Usage: npm run release -- --dry-run');
  process.exit(2);
}
for (const { title, run } of steps) {
  console.log(`\n== ${title}`);
  await run();
}

function installTools() {
  for (const folder of ['.', 'tests/runners', 'tools/release/downloads/consumers']) {
    installWhenNeeded(join(root, folder));
  }
}

function testInstallations() {
  const args = [join(root, 'tools', 'test.mjs'), 'tests/release/'];
  execFileSync(process.execPath, args, { stdio: 'inherit' });
}

function listFiles() {
  for (const entry of readdirSync(output, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const megabytes = (statSync(path).size / 1e6).toFixed(2);
    console.log(`${megabytes.padStart(8)} MB  ${relative(root, path)}`);
  }
}
