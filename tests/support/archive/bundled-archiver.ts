import { join } from 'node:path';
import { build } from 'esbuild';
import { repositoryRoot, temporaryDirectory } from '../../harness/paths.ts';

/**
 * Bundles `meerkat backup` as a release does, and returns the path of the program. It starts
 * several times faster than the modules of a clone.
 */
export async function bundledArchiver(): Promise<string> {
  const outdir = temporaryDirectory('archiver');
  const contents = `
    import { backupCommand } from './packages/cli/dist/operations/backup/backup-command.js';
    backupCommand().parseAsync(process.argv.slice(3), { from: 'user' });`;
  await build({
    stdin: { contents, resolveDir: repositoryRoot },
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    outdir,
    outExtension: { '.js': '.mjs' },
    banner: {
      js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
    },
  });
  return join(outdir, 'stdin.mjs');
}
