// `@meerkat/testing`, with the parts of engine, world and server that it uses.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../set-up.mjs';
import { manifestOf } from '../staging.mjs';
import { writeDeclarations } from './declarations.mjs';
import { link } from './rollup.mjs';

const entries = { index: join(root, 'packages/testing/dist/index.js') };

/** A peer, so that the kit's clients throw the error classes that the application imports. */
const client = '@meerkat/client';

/**
 * Writes code and declarations, and returns the fields of package.json that describe them.
 * @param {string} dist
 */
export async function stageTestKit(dist) {
  const generate = await link(entries, '.js', [client]);
  for (const { fileName, code } of await generate({ format: 'cjs', inlineDynamicImports: true })) {
    writeFileSync(join(dist, fileName), code);
  }
  await writeDeclarations(entries, [client], dist);
  const { dependencies } = manifestOf(join(root, 'packages/server'));
  return {
    main: './dist/index.js',
    exports: { '.': './dist/index.js', './package.json': './package.json' },
    // Reads compressed snapshots from a directory.
    dependencies: { minizlib: dependencies?.minizlib },
    peerDependencies: { [client]: `^${manifestOf(root).version}` },
  };
}
