/**
 * Reports how far long work has come. Like a log, this has one observer in a process.
 */

/** A step of a command. */
export interface Phase {
  /** For the user, as in `Reading the log`. */
  readonly name: string;
  /** The counted things: `byte`, or a regular noun in the singular. Absent if none are counted. */
  readonly unit?: string;
  /** May be an estimate. Absent if it is unknown. */
  readonly total?: number | undefined;
  /** Whether a tree grows in memory meanwhile. The observer may then end the work by an error. */
  readonly isLoading?: boolean;
}

/** Is called often, also within work that blocks the event loop. */
export type PhaseObserver = (phase: Phase, done: number) => void;

let observer: PhaseObserver | undefined;

/** Sets the observer of this process. */
export function observePhases(next: PhaseObserver): void {
  observer = next;
}

/** Begins a phase, and returns a function that adds to its finished work. */
export function beginPhase(phase: Phase): (count: number) => void {
  let done = 0;
  observer?.(phase, done);
  return (count) => {
    done += count;
    observer?.(phase, done);
  };
}
