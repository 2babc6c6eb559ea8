import { existsSync, readFileSync, statSync } from 'node:fs';
import type { RunServerOptions, runServer } from '@meerkat/server';
import type * as operations from './operations/operation-commands.ts';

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

/** Loads the commands for backups, history and files, whose modules take a second to load. */
export async function importOperations(): Promise<Operations> {
  const bundle = new URL('bundle/', import.meta.url);
  const entry = 'operation-commands.js';
  if (!isCurrent(bundle, entry)) return import('./operations/operation-commands.ts');
  return import(new URL(entry, bundle).href) as Promise<Operations>;
}

type Operations = typeof operations;

/**
 * Whether a bundle (`tools/bundle.mjs`) is newer than the modules it was made from. Modules that do
 * not exist, as in an installed package, are ignored.
 */
export function isCurrent(bundle: URL, entry = 'run-server.js'): boolean {
  if (!existsSync(new URL(entry, bundle))) return false;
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
