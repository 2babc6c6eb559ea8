// The index of the library would add twenty modules to the start of each command.
import type { KeyChange } from '@meerkat/subtree';
import { diffArrays } from 'diff/lib/diff/array.js';
import { archiveLimits } from '../base/limits.ts';
import { compactText, type JsonValue, keyPath, parseJson } from './json-value.ts';
import { firstDifference, linesOf, type Value, valueText } from './value-text.ts';

/**
 * Compares two values: JSON by key path, other text by lines, and anything else by bytes.
 *
 * @param bytesMax larger values are compared by bytes
 */
export function diffValues(
  before: Value,
  after: Value,
  bytesMax: number = archiveLimits.comparedBytesMax,
): ValueDiff {
  const offset = firstDifference(before, after);
  if (offset === -1) return { kind: 'equal' };
  const bytes = { beforeBytes: before?.length ?? 0, afterBytes: after?.length ?? 0, offset };
  if (Math.max(bytes.beforeBytes, bytes.afterBytes) > bytesMax) return { kind: 'large', ...bytes };
  const [from, to] = [valueText(before), valueText(after)];
  if (from === undefined || to === undefined) return { kind: 'binary', ...bytes };
  const [fromJson, toJson] = [parseJson(from), parseJson(to)];
  if (fromJson !== undefined && fromJson.kind === toJson?.kind) {
    return { kind: 'json', keys: keyChanges(fromJson, toJson) };
  }
  return { kind: 'text', lines: lineChanges(linesOf(from), linesOf(to)) };
}

/** The difference of two values. An empty list means that only the formatting differs. */
export type ValueDiff =
  | { readonly kind: 'equal' }
  | { readonly kind: 'json'; readonly keys: readonly KeyChange[] }
  | { readonly kind: 'text'; readonly lines: readonly LineChange[] }
  | {
      readonly kind: 'binary' | 'large';
      readonly beforeBytes: number;
      readonly afterBytes: number;
      /** Of the first byte that differs. */
      readonly offset: number;
    };

export type { KeyChange };

/** A line that only one of two texts has. */
export interface LineChange {
  readonly type: 'removed' | 'added';
  /** Its number in that text, from 1. */
  readonly line: number;
  readonly text: string;
}

/** Returns the keys that differ between two values at `key`. Arrays are compared by index. */
export function keyChanges(before?: JsonValue, after?: JsonValue, key = ''): KeyChange[] {
  if (before?.text === after?.text) return [];
  if (before === undefined || before.kind !== after?.kind || before.kind === 'scalar') {
    const textOf = (value?: JsonValue) => (value === undefined ? null : compactText(value));
    return [{ key, before: textOf(before), after: textOf(after) }];
  }
  return [...new Set([...before.members.keys(), ...after.members.keys()])].flatMap((name) =>
    keyChanges(before.members.get(name), after.members.get(name), keyPath(key, name)),
  );
}

/** Returns the lines that differ. Beyond `lineEditsMax`, all lines count as replaced. */
export function lineChanges(before: string[], after: string[]): LineChange[] {
  const blocks = diffArrays(before, after, { maxEditLength: archiveLimits.lineEditsMax }) ?? [
    { value: before, added: false, removed: true },
    { value: after, added: true, removed: false },
  ];
  const changes: LineChange[] = [];
  let oldLine = 0;
  let newLine = 0;
  for (const { value, added, removed } of blocks) {
    for (const text of value) {
      if (!added) oldLine++;
      if (!removed) newLine++;
      if (added) changes.push({ type: 'added', line: newLine, text });
      if (removed) changes.push({ type: 'removed', line: oldLine, text });
    }
  }
  return changes;
}
