// `@meerkat/testing`, with the parts of engine, world and server that it uses.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../shared/set-up.mjs';
import { manifestOf } from '../staging.mjs';
import { writeDeclarations } from './declarations.mjs';
import { linkCode } from './rollup.mjs';

const entries = { index: join(root, 'packages/testing/src/index.ts') };

const client = '@meerkat/client';

/**
 * Writes code and declarations, and returns the fields of package.json that describe them.
 * @param {string} dist
 */
export async function stageTestKit(dist) {
  await writeTestKit(dist, client);
  const { dependencies } = manifestOf(join(root, 'packages/server'));
  return {
    main: './dist/index.js',
    exports: { '.': './dist/index.js', './package.json': './package.json' },
    // For compressed snapshots in a directory.
    dependencies: { minizlib: dependencies?.minizlib, snappyjs: dependencies?.snappyjs },
    peerDependencies: { [client]: `^${manifestOf(root).version}` },
  };
}

/**
 * Writes code and declarations without a client. Recipes and applications recognize errors by their
 * classes, so the kit has to use the client that they import.
 * @param {string} folder
 * @param {string} clientPath the package or file of that client
 */
export async function writeTestKit(folder, clientPath) {
  const peers = { [client]: clientPath };
  const generate = await linkCode(entries, peers);
  for (const { fileName, code } of await generate({ format: 'cjs', inlineDynamicImports: true })) {
    writeFileSync(join(folder, fileName), code);
  }
  await writeDeclarations(entries, folder, peers);
}
