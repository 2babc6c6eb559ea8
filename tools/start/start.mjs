// `npm start`: installs and builds if necessary, then runs a standalone server in this process, so
// that signals and the exit code are those of the server.
//
// The script in package.json replaces the shell, because dash passes no signal on. For cmd.exe,
// exec.cmd has that name.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  buildCommandWhenNeeded,
  installWhenNeeded,
  isPlaygroundBuilt,
  linkLibraries,
  root,
} from '../shared/set-up.mjs';

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
const remedy = 'install 20.19+, 22.13+ or 24+';
// The command needs `process.getBuiltinModule`, which 21 and 22.0 to 22.2 lack.
if (major < 20 || (major === 20 && minor < 19) || !('getBuiltinModule' in process)) {
  console.error(`Cannot start Meerkat: Node.js ${process.versions.node} is too old; ${remedy}`);
  process.exit(1);
}
if (major === 23 || (major === 22 && minor < 13)) {
  console.error(`Warning: Meerkat is not tested on Node.js ${process.versions.node}; ${remedy}`);
}

try {
  installWhenNeeded();
  buildCommandWhenNeeded();
  linkLibraries();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}

process.chdir(root);
if (!isPlaygroundBuilt()) buildPlaygroundInBackground();
const launcher = join(root, 'packages', 'cli', 'bin', 'meerkat.js');
process.argv = [
  process.execPath,
  launcher,
  'server',
  'conf/standalone.cfg',
  ...process.argv.slice(2),
];
await import(pathToFileURL(launcher).href);

/**
 * The server does not wait for the playground, because it reads the files only when they are
 * requested. While they are missing, its response says how to build them.
 */
function buildPlaygroundInBackground() {
  const args = ['--import', './tools/start/low-priority.mjs', 'tools/start/set-up-playground.mjs'];
  const build = spawn(process.execPath, args, { stdio: 'ignore' });
  build.on('error', ({ message }) => console.error(`Cannot build the playground: ${message}`));
  process.once('exit', () => build.kill());
}
