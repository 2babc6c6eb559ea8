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

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(
    `Cannot start Meerkat: Node.js ${process.versions.node} is too old; install 26 or later`,
  );
  process.exit(1);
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
