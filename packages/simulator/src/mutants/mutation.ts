/** This file imports no package, so that a fault can be planted before the engine is loaded. */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';

/** One text replacement in a source file. */
export interface Mutation {
  readonly name: string;
  /** Which guarantee it breaks, and how. */
  readonly fault: string;
  /** A package and a path in its `src`. */
  readonly file: `${'engine' | 'client' | 'subtree' | 'archive' | 'world'}/${string}.ts`;
  /** Must occur exactly once in the file, including its comments and types. */
  readonly find: string;
  readonly replace: string;
}

/** Returns the location of the file that a fault changes. */
export function sourceUrlOf({ file }: Mutation): URL {
  return new URL(`../../../${file.replace('/', '/src/')}`, import.meta.url);
}

/**
 * Returns the content of a fault's file with the fault in it.
 * @throws Error when the text to replace does not occur exactly once
 */
export function faultySourceOf(mutation: Mutation): string {
  const { name, file, find, replace } = mutation;
  const parts = readFileSync(sourceUrlOf(mutation), 'utf8').split(find);
  if (parts.length === 2) return parts.join(replace);
  throw new Error(
    `Cannot make mutant ${name}: ${file} has ${parts.length - 1} matching places, expected one`,
  );
}

/**
 * Makes this thread load the faulty version of a file, which it must not have loaded yet. The file
 * on the disk stays as it is. Runs with and without the fault can share a compile cache, because
 * Node.js checks each entry against the text that the hook returns.
 *
 * @throws Error when the text to replace does not occur exactly once
 */
export function plantFault(mutation: Mutation): void {
  const { href } = sourceUrlOf(mutation);
  const source = faultySourceOf(mutation);
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      return url === href ? { ...loaded, source } : loaded;
    },
  });
}
