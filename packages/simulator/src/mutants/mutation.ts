/** This file imports nothing, so that a hook can use it before the engine is loaded. */

/** One text replacement in a compiled package. */
export interface Mutation {
  readonly name: string;
  /** Which guarantee it breaks, and how. */
  readonly fault: string;
  /** A package and a path in its `dist`. */
  readonly file: `${'engine' | 'client' | 'subtree' | 'archive' | 'world'}/${string}.js`;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

/** The path of a mutant's compiled file in the folder of the packages. */
export function compiledPathOf({ file }: Mutation): string {
  return file.replace('/', '/dist/');
}

/**
 * Returns the content of a mutant's file with the fault in it.
 * @throws Error when the text to replace does not occur exactly once
 */
export function mutate(source: string, { name, file, find, replace }: Mutation): string {
  const parts = source.split(find);
  if (parts.length === 2) return parts.join(replace);
  throw new Error(
    `Cannot make mutant ${name}: ${file} has ${parts.length - 1} matching places, expected one`,
  );
}
