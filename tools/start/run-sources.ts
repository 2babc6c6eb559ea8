// `meerkat` in a clone: runs the sources, and builds the web pages of a command that serves them.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { buildWhenNeeded, discard, isBuilt, type PartName } from '../build/parts.ts';
import { ownsClone, root } from '../shared/set-up.mjs';

const pagesByCommand = new Map<string | undefined, readonly PartName[]>([
  ['server', ['console', 'playground']],
  ['ensemble', ['console', 'playground']],
  ['playground', ['playground']],
]);

const [command] = process.argv.slice(2);

for (const page of pagesByCommand.get(command) ?? []) {
  try {
    if (!isBuilt(page)) renew(page);
  } catch (error) {
    // Clients are served without the pages.
    console.error(error instanceof Error ? error.message : error);
  }
}
await import('#packages/cli/src/main.ts');

function renew(page: PartName): void {
  if (!ownsClone) {
    throw new Error(
      `Cannot build the ${page}, which is missing or older than its sources: ${root} belongs to ` +
        'another user. Run npm run build as that user',
    );
  }
  discard(page);
  if (command === 'server' && page === 'playground') buildPlaygroundInBackground();
  else buildWhenNeeded(page);
}

/**
 * A server does not wait for the playground, because it reads the files only when they are
 * requested. While they are missing, its response says how to build them.
 */
function buildPlaygroundInBackground(): void {
  const lowPriority = import.meta.resolve('./low-priority.mjs');
  const args = ['--import', lowPriority, join(root, 'tools/build/build.ts'), 'playground'];
  const build = spawn(process.execPath, args, { stdio: 'ignore' });
  build.on('error', ({ message }) => console.error(`Cannot build the playground: ${message}`));
  build.unref();
  process.once('exit', () => build.kill());
}
