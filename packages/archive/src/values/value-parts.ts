import { lineChanges } from './diff-values.ts';
import { compactText, type JsonValue, keyPath, parseJson } from './json-value.ts';
import { firstDifference, linesOf, type Value, valueText } from './value-text.ts';

/** Divides a value into the parts that can change on their own. */
export function partsOf(value: Value): ValueParts {
  const text = valueText(value);
  if (!text) {
    return { value, kind: 'bytes', parts: [{ key: '', text: `${value?.length ?? 0} bytes` }] };
  }
  const json = parseJson(text);
  if (json !== undefined) return { value, kind: 'json', parts: leavesOf(json, '') };
  const parts = linesOf(text).map((line, at) => ({ key: String(at + 1), text: line }));
  return { value, kind: 'text', parts };
}

/** The innermost keys of JSON, the lines of a text, or one part for binary or empty data. */
export interface ValueParts {
  readonly value: Value;
  readonly kind: 'json' | 'text' | 'bytes';
  readonly parts: readonly ValuePart[];
}

/** A part of a value. */
export interface ValuePart {
  /** A key path or a line number; empty for the whole value. */
  readonly key: string;
  readonly text: string;
}

/** Maps the keys of the parts that `after` has kept unchanged to their keys in `before`. */
export function keptParts(before: ValueParts, after: ValueParts): Map<string, string> {
  if (before.kind !== after.kind) return new Map();
  if (after.kind === 'text') return keptLines(before.parts, after.parts);
  if (after.kind === 'bytes' && firstDifference(before.value, after.value) !== -1) return new Map();
  const texts = new Map(before.parts.map(({ key, text }) => [key, text]));
  const kept = after.parts.filter(({ key, text }) => texts.get(key) === text);
  return new Map(kept.map(({ key }) => [key, key]));
}

function keptLines(before: readonly ValuePart[], after: readonly ValuePart[]): Map<string, string> {
  const textOf = ({ text }: ValuePart) => text;
  const changes = lineChanges(before.map(textOf), after.map(textOf));
  const changed = new Set(changes.map(({ type, line }) => `${type} ${line}`));
  const from = before.filter(({ key }) => !changed.has(`removed ${key}`));
  const to = after.filter(({ key }) => !changed.has(`added ${key}`));
  return new Map(to.map(({ key }, at) => [key, (from[at] as ValuePart).key]));
}

function leavesOf(value: JsonValue, key: string): ValuePart[] {
  if (value.members.size === 0) return [{ key, text: compactText(value) }];
  return [...value.members].flatMap(([name, member]) => leavesOf(member, keyPath(key, name)));
}
