/**
 * Reports how far long work has come. Like a log, this has one observer in a thread.
 */
import { observePhase, type Phase, type PhaseObserver } from '@meerkat/subtree';

export type { Phase, PhaseObserver };

let observer: PhaseObserver | undefined;

/** Sets the observer of this thread. */
export function observePhases(next: PhaseObserver): void {
  observer = next;
}

/** Begins a phase, and returns a function that adds to its finished work. */
export function beginPhase(phase: Phase): (count: number) => void {
  return observePhase(observer, phase);
}
