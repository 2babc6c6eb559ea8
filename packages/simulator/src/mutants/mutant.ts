/** A deliberate fault: one text replacement in a compiled package. */
export interface Mutant {
  readonly name: string;
  /** Which guarantee it breaks, and how. */
  readonly fault: string;
  /**
   * A seed that detects it, as `npm run simulate:mutants <name>` prints it. If the seeds miss the
   * fault, the file name of a scripted scenario that detects it.
   */
  readonly detectedBy: { readonly seed: number } | { readonly script: string };
  /**
   * A package and a path in its `dist`. The simulation of backups must detect the faults of
   * `archive`; see `isOfSubtrees`.
   */
  readonly file: `${'engine' | 'client' | 'archive'}/${string}.js`;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
  /** The recipe whose simulation must detect it; default: the ensemble simulation. */
  readonly recipe?: string;
  /** Whether the simulation of liveness must detect it instead. */
  readonly isOfLiveness?: true;
}

/** Whether the simulation of `restore --path` and `undo` must detect a mutant. */
export function isOfSubtrees(mutant: Mutant): boolean {
  return mutant.file.startsWith('archive/subtree/');
}

/** The path of a mutant's compiled file in the folder of the packages. */
export function compiledPathOf({ file }: Mutant): string {
  return file.replace('/', '/dist/');
}

/**
 * Returns the content of a mutant's file with the fault in it.
 * @throws Error when the text to replace does not occur exactly once
 */
export function mutate(source: string, { name, file, find, replace }: Mutant): string {
  const parts = source.split(find);
  if (parts.length === 2) return parts.join(replace);
  throw new Error(
    `Cannot make mutant ${name}: ${file} has ${parts.length - 1} matching places, expected one`,
  );
}
