// `npm run release`: rehearses, prepares or checks a release, but never publishes it.
import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { installWhenNeeded, root } from '../shared/set-up.mjs';
import { buildArtifacts, builders } from './artifacts.mjs';
import { checkRelease, prepareRelease } from './versions/prepare-release.mjs';

const usage = `Usage:
  npm run release -- --dry-run       build all files and test their installation
  npm run release -- <version>       set the version, date the changelog, commit and tag
  npm run release -- --check <tag>   check a prepared release and print its notes`;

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

const args = process.argv.slice(2);
const [first = '', second = ''] = args;
if (args.length === 1 && first === '--dry-run') {
  for (const { title, run } of steps) {
    console.log(`\n== ${title}`);
    await run();
  }
} else if (args.length === 1 && !first.startsWith('-')) {
  reportProblems(first, prepareRelease(first));
} else if (args.length === 2 && first === '--check') {
  reportProblems(second, checkRelease(second));
} else {
  console.error(usage);
  process.exitCode = 2;
}

/**
 * @param {string} release
 * @param {readonly string[]} problems
 */
function reportProblems(release, problems) {
  if (problems.length === 0) return;
  console.error([`Cannot release ${release}:`, ...problems].join('\n- '));
  process.exitCode = 1;
}

function installTools() {
  for (const folder of ['.', 'tests/runners', 'tools/release/downloads/consumers']) {
    installWhenNeeded(join(root, folder));
  }
}

function testInstallations() {
  const args = [join(root, 'tools/tests/test.ts'), 'tests/release/'];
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
