/** A row of `allowance-table.ts`. */
export type Allowance = {
  /** What passes, and why. */
  readonly reason: string;
  /** Whether the allowance hides a fault of the product. `--strict` withholds these. */
  readonly isKnownFault?: true;
} & (
  | { readonly pinned: PinnedSeed }
  /** The seeds that have passed without the allowance, and why it stays. */
  | { readonly searched: string }
);

/** A run that passes with an allowance, and fails without it. */
export interface PinnedSeed {
  readonly kind: SimulationKind;
  readonly seed: number;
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
