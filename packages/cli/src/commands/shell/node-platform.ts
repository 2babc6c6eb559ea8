import { readText } from '@meerkat/protocol/node';
import type { ShellPlatform } from '@meerkat/shell';
import { packageVersion } from '../../base/package-version.ts';
import { asOwnerOf } from '../../machine/file-owner.ts';

/** The platform of a shell that runs in Node. */
export const nodePlatform: ShellPlatform = {
  version: packageVersion,
  readFile: (file) => asOwnerOf(file, () => readText(file)),
};
