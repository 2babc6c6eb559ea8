import { readText } from '@meerkat/protocol/node';
import type { ShellPlatform } from '@meerkat/shell';
import { packageVersion } from '../../base/package-version.ts';

/** The platform of a shell that runs in Node. */
export const nodePlatform: ShellPlatform = {
  version: packageVersion,
  readFile: (file) => readText(file),
};
