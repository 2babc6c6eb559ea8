import { existsSync, readFileSync, statSync } from 'node:fs';
import type { RunServerOptions, runServer } from '@meerkat/server';

/** The exports of the server that the command uses. */
export interface ServerModule {
  readonly runServer: typeof runServer;
}

/** The options of `runServer`. */
export type { RunServerOptions };

/**
 * Loads the server from its bundle, which takes half the time of loading the modules. Without a
 * current bundle it loads the modules.
 */
export async function importServer(): Promise<ServerModule> {
  const bundle = new URL('bundle/', import.meta.resolve('@meerkat/server'));
  if (!isCurrent(bundle)) return import('@meerkat/server');
  return import(new URL('run-server.js', bundle).href) as Promise<ServerModule>;
}

/**
 * Whether a bundle (`tools/bundle.mjs`) is newer than the modules it was made from. Modules that do
 * not exist, as in an installed package, are ignored.
 */
export function isCurrent(bundle: URL): boolean {
  if (!existsSync(new URL('run-server.js', bundle))) return false;
  let inputs: Readonly<Record<string, number>>;
  try {
    inputs = JSON.parse(readFileSync(new URL('inputs.json', bundle), 'utf8')) as typeof inputs;
  } catch {
    return false;
  }
  return Object.entries(inputs).every(([path, mtimeMs]) => {
    const now = statSync(new URL(path, bundle), { throwIfNoEntry: false });
    return now === undefined || now.mtimeMs === mtimeMs;
  });
}
