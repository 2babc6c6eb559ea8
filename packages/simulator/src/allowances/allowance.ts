/** A row of `allowance-table.ts`. */
export interface Allowance {
  /** What passes, and why. */
  readonly reason: string;
  /** Whether the allowance hides a fault of the product. `--strict` withholds these. */
  readonly isKnownFault?: true;
  /** A case that needs the allowance. Prefer a script: a change of the engine shifts the seeds. */
  readonly pinned: PinnedScript | PinnedSeed;
}

/** A run that passes with an allowance, and fails without it. */
export interface PinnedSeed {
  readonly kind: SimulationKind;
  readonly seed: number;
}

/** A test file that uses `testing/pin.ts` for the id, or asserts `allowances.counts['<id>']`. */
export interface PinnedScript {
  /** Its path in `src`, without `.test.ts`. */
  readonly script: string;
}

export type SimulationKind =
  | 'ensemble'
  | 'liveness'
  | 'harm'
  | 'crowd'
  | 'backup'
  | 'subtree'
  | 'files'
  | 'recipes';
