import { readFileSync } from 'node:fs';
import { packageVersion } from '../base/package-version.ts';
import type { ShellPlatform } from './base/command.ts';

/** The platform of a shell that runs in Node. */
export const nodePlatform: ShellPlatform = {
  version: packageVersion,
  readFile: (file) => readFileSync(file, 'utf8'),
};
