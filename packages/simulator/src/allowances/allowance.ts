/** A row of `allowance-table.ts`. */
export interface Allowance {
  /** What passes, and why. */
  readonly reason: string;
  /** Whether the allowance hides a fault of the product. `--strict` withholds these. */
  readonly isKnownFault?: true;
  /**
   * The test file with a case that needs the allowance: its path in `src`, without `.test.ts`. It
   * uses `testing/pin.ts` for the id, or asserts `allowances.counts['<id>']`.
   */
  readonly pinned: string;
}
