// The steps that the builds of the console and the playground share.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/set-up.mjs';

/**
 * The options of esbuild for a page.
 * @satisfies {import('esbuild').BuildOptions}
 */
export const pageOptions = {
  write: false,
  bundle: true,
  splitting: true,
  minify: true,
  format: 'esm',
  charset: 'utf8',
  target: ['chrome120', 'firefox128', 'safari17.4'],
  loader: { '.html': 'copy', '.woff2': 'file' },
  logLevel: 'warning',
};

/** The licenses of the bundled libraries and fonts, which must accompany their copies. */
export function licenses() {
  const { dependencies } = /** @type {{ dependencies: Record<string, string> }} */ (
    JSON.parse(readFileSync(join(root, 'packages', 'console', 'package.json'), 'utf8'))
  );
  return Object.keys(dependencies)
    .filter((name) => !name.startsWith('@meerkat/'))
    .map(
      (name) => `${name}\n\n${readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8')}`,
    )
    .join('\n\n');
}

/** @param {number} bytes */
export function kilobytes(bytes) {
  return `${(bytes / 1000).toFixed(1)} KB`;
}
