#!/usr/bin/env node
// Runs the sources in a clone, and the bundles in an installation from git
// (tools/build/prepare.mjs). This file is JavaScript, because Node.js runs no TypeScript below
// node_modules.
import { existsSync } from 'node:fs';
import module from 'node:module';

const shipped = '../../../.build/package/node_modules/@meerkat/cli/bin/meerkat.js';

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(
    `Cannot start Meerkat: ${process.execPath} is Node.js ${process.versions.node}. Put Node.js 26 or later first on the PATH`,
  );
  process.exitCode = 1;
} else if (existsSync(new URL('../src', import.meta.url))) {
  // Enabled before the first TypeScript file, so that a warm start needs no parser of TypeScript.
  const { compileCache, ownsClone } = await import('../../../tools/shared/set-up.mjs');
  if (ownsClone) {
    module.enableCompileCache(compileCache);
    // Threads find the cache only through this variable.
    process.env.NODE_COMPILE_CACHE ??= compileCache;
  }
  await import('../../../tools/start/run-sources.ts');
} else if (existsSync(new URL(shipped, import.meta.url))) {
  await import(shipped);
} else {
  console.error(
    'Cannot start meerkat: its installation did not build it. Install it again with npm, without --ignore-scripts',
  );
  process.exitCode = 1;
}
