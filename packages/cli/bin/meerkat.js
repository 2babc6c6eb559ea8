#!/usr/bin/env node
// Runs the files that are shipped: those of a clone (tools/build/bundle.mjs), or of an installation
// from git (tools/build/prepare.mjs). Checked in as JavaScript so that npm can link it before the
// first build.
import { existsSync } from 'node:fs';

const command = ['command', 'package']
  .map((build) => `../../../.build/${build}/node_modules/@meerkat/cli/bin/meerkat.js`)
  .map((path) => new URL(path, import.meta.url))
  .find((url) => existsSync(url));
if (command !== undefined) {
  await import(command.href);
} else {
  console.error(
    existsSync(new URL('../src', import.meta.url))
      ? 'Cannot start meerkat: packages/cli is not built. Run: npm run build'
      : 'Cannot start meerkat: its installation did not build it. Install it again with npm, without --ignore-scripts',
  );
  process.exitCode = 1;
}
