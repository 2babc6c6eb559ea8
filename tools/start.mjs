// `npm start`: installs and builds if necessary, then runs a standalone server in this process, so
// that signals and the exit code are those of the server.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildCommandWhenNeeded, installWhenNeeded, isPlaygroundBuilt, root } from './set-up.mjs';

// This feature separates the versions that can run Meerkat from all others, such as 21 and 22.0.
if (!Reflect.get(process.features, 'require_module')) {
  console.error(
    `Cannot start Meerkat: Node.js ${process.versions.node} cannot require ES modules; install 20.19+, 22.13+ or 24+`,
  );
  process.exit(1);
}

try {
  installWhenNeeded();
  buildCommandWhenNeeded();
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
  const args = ['--import', './tools/low-priority.mjs', 'tools/set-up-playground.mjs'];
  const build = spawn(process.execPath, args, { stdio: 'ignore' });
  build.on('error', ({ message }) => console.error(`Cannot build the playground: ${message}`));
  process.once('exit', () => build.kill());
}
