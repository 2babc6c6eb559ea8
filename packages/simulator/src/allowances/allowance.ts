/** A row of `allowance-table.ts`. */
export type Allowance = {
  /** What passes, and why. */
  readonly reason: string;
  /** Whether the allowance hides a fault of the product. `--strict` withholds these. */
  readonly isKnownFault?: true;
} & (
  | { readonly pinned: PinnedSeed | PinnedScript }
  /** The seeds that have not needed the allowance. It stays while its reason holds. */
  | { readonly searched: string }
);

/** A run that passes with an allowance, and fails without it. */
export interface PinnedSeed {
  readonly kind: SimulationKind;
  readonly seed: number;
}

/** A test file that asserts `allowances.counts['<id>']`. */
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
  | 'file-faults'
  | 'recipes';
