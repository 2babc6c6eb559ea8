/** A deliberate fault: one text replacement in a compiled package. */
export interface Mutant {
  readonly name: string;
  /** Which guarantee it breaks, and how. */
  readonly fault: string;
  readonly package: 'engine' | 'client';
  /** Relative to the package's `dist`. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
  /** The recipe whose simulation must detect it; default: the ensemble simulation. */
  readonly recipe?: string;
}
