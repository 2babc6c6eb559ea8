import { readFileSync } from 'node:fs';
import type { ShellPlatform } from '@meerkat/shell';
import { packageVersion } from '../base/package-version.ts';

/** The platform of a shell that runs in Node. */
export const nodePlatform: ShellPlatform = {
  version: packageVersion,
  readFile: (file) => readFileSync(file, 'utf8'),
};
