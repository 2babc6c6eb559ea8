import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repositoryRoot } from '../harness/paths.ts';

/** Loads a module of `tools/`, which is not compiled with the tests. */
export async function tool<Exports>(path: string): Promise<Exports> {
  return (await import(toolUrl(path))) as Exports;
}

export function toolUrl(path: string): string {
  return pathToFileURL(join(repositoryRoot, 'tools', path)).href;
}
