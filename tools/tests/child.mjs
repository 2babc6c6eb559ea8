// The program of a test process: runs the files that its parent sends, one after the other.
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import threads from 'node:worker_threads';
import { commandModules } from '../shared/set-up.mjs';
import { endOfFile, startOfFile } from './reporter.mjs';

// Processes that a test forks must not inherit the reporter.
process.execArgv = [];
useBundledThreads();

process.once('beforeExit', onStalled);
const variables = { ...process.env };
await load(process.argv.pop() ?? '');
for (;;) {
  // Tests at the top level run in their order, so this one follows all those of the file.
  await test(endOfFile, () => {});
  const file = String((await once(process, 'message'))[0]);
  if (file === '') break;
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
  Object.assign(process.env, variables);
  const loading = load(file);
  // Otherwise the first test would begin at once, before the declarations below it.
  await test(startOfFile, () => loading);
}
process.off('beforeExit', onStalled);

/** Ends a file whose event loop is empty. The runner of Node.js would wait forever. */
function onStalled() {
  console.error('A test waits for a promise that can never settle.');
  setTimeout(() => process.exit(1), 200);
}

/** @param {string} file */
async function load(file) {
  process.argv[1] = file;
  await import(pathToFileURL(file).href).catch((error) => {
    console.error(error);
    process.exit(1);
  });
}

/**
 * Lets a server in this process start its threads from the bundles that are shipped. The compiled
 * modules of one thread take up to two seconds to load.
 */
function useBundledThreads() {
  const shipped = join(commandModules, '@meerkat', 'server', 'dist');
  threads.Worker = class extends threads.Worker {
    /** @param {ConstructorParameters<typeof threads.Worker>} args */
    constructor(...[program, options]) {
      const path = /\/packages\/server\/dist\/(.*-worker\.js)$/.exec(String(program))?.[1];
      const places = path ? [join(shipped, path), join(shipped, 'bundle', basename(path))] : [];
      super(places.find(existsSync) ?? program, options);
    }
  };
  syncBuiltinESMExports();
}
