// `npm start`: installs if necessary, then runs a standalone server in this process, so that
// signals and the exit code are those of the server. This file is JavaScript, so that an older
// Node.js reaches the check of its version.
//
// The script in package.json replaces the shell, because dash passes no signal on. For cmd.exe,
// exec.cmd has that name.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { installWhenNeeded, root } from '../shared/set-up.mjs';

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(
    `Cannot start Meerkat: Node.js ${process.versions.node} is too old; install 26 or later`,
  );
  process.exit(1);
}

try {
  installWhenNeeded();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
}

process.chdir(root);
const launcher = join(root, 'packages', 'cli', 'bin', 'meerkat.js');
process.argv = [
  process.execPath,
  launcher,
  'server',
  'conf/standalone.cfg',
  ...process.argv.slice(2),
];
await import(pathToFileURL(launcher).href);
