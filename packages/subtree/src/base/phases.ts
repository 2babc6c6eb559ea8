/** A step of long work. */
export interface Phase {
  /** For the user, as in `Reading the log`. */
  readonly name: string;
  /** The counted things: `byte`, or a regular noun in the singular. Absent if none are counted. */
  readonly unit?: string;
  /** May be an estimate. Absent if it is unknown. */
  readonly total?: number | undefined;
  /** Whether a tree grows in memory meanwhile. */
  readonly isLoading?: boolean;
}

/** Is called often, also within work that blocks the event loop. It ends the work by an error. */
export type PhaseObserver = (phase: Phase, done: number) => void;

/** Begins a phase, and returns a function that adds to its finished work. */
export function observePhase(
  observer: PhaseObserver | undefined,
  phase: Phase,
): (count: number) => void {
  let done = 0;
  observer?.(phase, done);
  return (count) => {
    done += count;
    observer?.(phase, done);
  };
}
