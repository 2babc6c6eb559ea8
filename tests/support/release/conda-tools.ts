import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from '../paths.ts';
import { peerTest } from '../peers.ts';

const prefix = join(repositoryRoot, '.build/conda');

/** Options for a program that runs in the repository and finds the tools of `.ci/conda-tools`. */
export const withCondaTools = {
  cwd: repositoryRoot,
  env: { PATH: `${prefix}/bin:${process.env.PATH}` },
};

/**
 * Registers a test that needs these tools. Debian does not have them, so without them the test is
 * skipped even with `PEERS=required`.
 */
export const condaTest: typeof peerTest = existsSync(join(prefix, 'installed'))
  ? peerTest
  : (name) => void test(name, { skip: 'tools not installed: run .ci/conda-tools' }, () => {});
