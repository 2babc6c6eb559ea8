import { printNote } from '../base/run-operation.ts';

const printed = new Set<string>();

/** Prints a note unless it has been printed: a command may look for its target several times. */
export function noteOnce(text: string): void {
  if (!printed.has(text)) printNote(text);
  printed.add(text);
}

/** The same for a warning. */
export function warnOnce(text: string): void {
  noteOnce(`Warning: ${text}`);
}
