import { join } from 'node:path';
import { buildWhenNeeded, commandModules } from '../../tools/build/parts.ts';

// A test that is started with `node --test` must not run the bundles of older sources.
buildWhenNeeded('command');

/**
 * The script that starts Meerkat as it is shipped: `meerkat.js server zoo.cfg`. The bundles start
 * several times as fast as the sources, and need the memory that they need for users.
 */
export const meerkatPath: string = join(commandModules, '@meerkat/cli/bin/meerkat.js');
