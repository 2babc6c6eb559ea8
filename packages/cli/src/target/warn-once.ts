import { printNote } from '../base/run-operation.ts';

const warned = new Set<string>();

/** Prints a warning unless it has been printed: a command may read its properties several times. */
export function warnOnce(text: string): void {
  if (!warned.has(text)) printNote(`Warning: ${text}`);
  warned.add(text);
}
