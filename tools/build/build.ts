// `npm run build [part]`: installs, then builds a part. By default that is the command, which
// contains the other parts.
import { installWhenNeeded } from '../shared/set-up.mjs';
import { buildWhenNeeded, isPartName } from './parts.ts';

const [name = 'command'] = process.argv.slice(2);
try {
  if (!isPartName(name)) {
    throw new Error(`Cannot build: the part is ${name}, expected console, playground or command`);
  }
  installWhenNeeded();
  buildWhenNeeded(name);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
