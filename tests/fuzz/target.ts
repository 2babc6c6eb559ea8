import { getHeapStatistics } from 'node:v8';

/** A parser, prepared for fuzzing. */
export interface Target {
  /** Valid inputs to start from. The parser accepts each of them. */
  readonly seeds: readonly Uint8Array[];
  /** Words of the format that the seeds may lack, in Latin-1. */
  readonly words?: readonly string[];
  /** The errors that the parser documents. Default: none. */
  readonly refusals?: readonly (abstract new (
    ...args: never[]
  ) => Error)[];
  /** Limit for the buffers that one input allocates. Default 32 MB. */
  readonly allocatedBytesMax?: number;
  /** Parses an input and checks the result. Returns whether the parser has accepted it. */
  run(input: Buffer): boolean | Promise<boolean>;
  /** Releases ports and files. */
  close?(): Promise<void>;
}

/**
 * Runs one input.
 *
 * @returns whether the parser has accepted the input
 * @throws a finding: a failed check, an error that is not documented, or too large an allocation
 */
export async function runInput(target: Target, input: Buffer): Promise<boolean> {
  const { refusals = [], allocatedBytesMax = 32 * 1024 * 1024 } = target;
  // The size of the process would miss a buffer that is allocated and never written.
  const bytesBefore = getHeapStatistics().external_memory;
  let isAccepted = false;
  try {
    isAccepted = await target.run(input);
  } catch (error) {
    if (!refusals.some((refusal) => error instanceof refusal)) throw error;
  }
  const allocatedBytes = getHeapStatistics().external_memory - bytesBefore;
  if (allocatedBytes <= allocatedBytesMax) return isAccepted;
  throw new Error(`An input of ${input.length} bytes has allocated ${allocatedBytes} bytes`);
}
