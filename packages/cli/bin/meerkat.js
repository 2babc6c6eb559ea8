#!/usr/bin/env node
// Runs the sources in a clone, and the bundles in an installation from git
// (tools/build/prepare.mjs). This file is JavaScript, because Node.js runs no TypeScript below
// node_modules.
import { existsSync } from 'node:fs';
import { enableCompileCache } from 'node:module';

const shipped = '../../../.build/package/node_modules/@meerkat/cli/bin/meerkat.js';

if (existsSync(new URL('../src', import.meta.url))) {
  // Enabled before the first TypeScript file, so that a warm start needs no parser of TypeScript.
  const { compileCache, ownsClone } = await import('../../../tools/shared/set-up.mjs');
  if (ownsClone) {
    enableCompileCache(compileCache);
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
