#!/usr/bin/env node
// Runs the command of a clone, which has the files that are shipped (tools/bundle.mjs). Checked in
// as JavaScript so that npm can link the command before the first build.
import { existsSync } from 'node:fs';

const command = new URL(
  '../../../.build/command/node_modules/@meerkat/cli/bin/meerkat.js',
  import.meta.url,
);
if (existsSync(command)) {
  await import(command.href);
} else {
  console.error('Cannot start meerkat: packages/cli is not built. Run: npm run build');
  process.exitCode = 1;
}
