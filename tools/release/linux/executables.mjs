// Builds the single executables: Node.js with a ZIP archive, which it mounts as a file system in
// every thread. Unpacking it instead would need a directory that is writable, executable and
// trusted. That file system is experimental, so the version of Node.js is pinned.
// `node tools/release/linux/executables.mjs [folder]` builds only the one for this machine.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installWhenNeeded, root } from '../../shared/set-up.mjs';
import { copyCommand, manifestOf, run, stagingFolder } from '../staging.mjs';
import { architectures, archiveName } from './targets.mjs';
import { thirdPartyLicenses } from './third-party-licenses.mjs';

const runtimes = join(root, 'tools/release/downloads/runtimes');

/**
 * Writes a .tar.gz with the executable and its licenses for each processor.
 * @param {string} output
 */
export async function buildExecutables(output) {
  const modules = await prepare();
  const staging = stagingFolder('executable/archives');
  const attributes = ['--owner=root:0', '--group=root:0', '--mode=u=rwX,go=rX'];
  const builds = Object.keys(architectures).map(async (arch) => {
    const name = archiveName(arch);
    await writeExecutable(arch, modules, join(staging, name));
    await run('tar', ['-czf', join(output, `${name}.tar.gz`), ...attributes, name], staging);
  });
  await Promise.all(builds);
}

/**
 * Writes the executable for this machine and its licenses.
 * @param {string} folder
 */
export async function buildLocalExecutable(folder) {
  await writeExecutable(process.arch, await prepare(), resolve(folder));
}

/** Installs the binaries of Node.js, and returns a folder with the embedded files. */
async function prepare() {
  if (process.platform !== 'linux' || !(process.arch in architectures)) {
    throw new Error('Cannot build the executable on this machine: use Linux on x64 or arm64');
  }
  installWhenNeeded(runtimes);
  const modules = stagingFolder('executable/common');
  // A server reads this map to name the sources in the trace of an internal error.
  copyCommand(modules, 'run-server.js.map');
  return modules;
}

/**
 * @param {string} arch
 * @param {string} modules the embedded files
 * @param {string} folder
 */
async function writeExecutable(arch, modules, folder) {
  const staging = stagingFolder(`executable/${arch}`);
  mkdirSync(folder, { recursive: true });
  cpSync(modules, join(staging, 'node_modules'), { recursive: true });
  addKoffiBinary(arch, staging);
  await embed(arch, staging, join(folder, 'meerkat'));
  cpSync(join(root, 'LICENSE'), join(folder, 'LICENSE'));
  writeFileSync(join(folder, 'THIRD-PARTY-LICENSES'), await thirdPartyLicenses(nodeFolder(arch)));
}

/**
 * @param {string} arch
 * @param {string} staging
 */
function addKoffiBinary(arch, staging) {
  const path = `node_modules/@koromix/koffi-linux-${arch}`;
  const { name, version } = manifestOf(join(runtimes, path));
  const expected = manifestOf(join(root, 'node_modules/koffi')).version;
  if (version !== expected) {
    throw new Error(`Cannot embed ${name} ${version}: koffi is ${expected}. Update ${runtimes}`);
  }
  cpSync(join(runtimes, path, `linux_${arch}/koffi.node`), join(staging, path, 'index.node'));
}

/**
 * Writes a copy of Node.js that contains the folder `node_modules` of `staging`.
 * @param {string} arch
 * @param {string} staging
 * @param {string} output
 */
async function embed(arch, staging, output) {
  // No code cache and no snapshot: they can only be built on the processor that runs them.
  const config = {
    main: 'main.mjs',
    mainFormat: 'module',
    useVfs: true,
    vfsArchive: 'files.zip',
    executable: join(nodeFolder(arch), 'bin/node'),
    output,
    disableExperimentalSEAWarning: true,
  };
  const main = "import './node_modules/@meerkat/cli/bin/meerkat.js';\n";
  writeFileSync(join(staging, config.main), main);
  writeFileSync(join(staging, 'sea.json'), JSON.stringify(config));
  // Without compression, so that a start inflates nothing.
  await run('zip', ['-0', '-q', '-r', config.vfsArchive, 'node_modules'], staging);
  await run(join(nodeFolder(process.arch), 'bin/node'), ['--build-sea', 'sea.json'], staging);
}

/** @param {string} arch */
function nodeFolder(arch) {
  return join(runtimes, 'node_modules', `node-linux-${arch}`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const folder = process.argv[2] ?? '.build/executable';
  await buildLocalExecutable(folder);
  console.log(`Built ${join(folder, 'meerkat')}`);
}
