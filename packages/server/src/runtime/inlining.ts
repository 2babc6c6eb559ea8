import { setFlagsFromString } from 'node:v8';

/**
 * Raises V8's inlining budget. A request runs through about fifty short functions; the default
 * budget covers only half of them, and calling the others costs more than their bodies. This
 * affects the whole process, so only programs whose purpose is a server call it, before the first
 * request.
 */
export function raiseInliningBudget(): void {
  // V8 ignores unknown flags.
  for (const flag of inliningFlags) setFlagsFromString(flag);
}

/** Values in bytes of bytecode. */
const inliningFlags: readonly string[] = [
  // Total inlined into one function, 920 by default.
  '--max-inlined-bytecode-size-cumulative=5000',
  // Functions up to this size are always inlined, 27 by default.
  '--max-inlined-bytecode-size-small=60',
];
