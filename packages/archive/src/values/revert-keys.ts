import { utf8 } from '@meerkat/protocol';
import { type KeyChange, keyChanges } from './diff-values.ts';
import { areEqual, type JsonValue, parseJson } from './json-value.ts';
import { type Value, valueText } from './value-text.ts';

/**
 * Takes the change from `before` to `after` out of `current`, and keeps the text of all other keys.
 * An array counts as one value, because its indexes shift.
 *
 * @returns the new data and its differences from `current`; null if a value is not a JSON object,
 * or if a later change has touched the same key
 */
export function revertKeys(
  before: Value,
  after: Value,
  current: Value,
): { readonly data: Uint8Array; readonly keys: readonly KeyChange[] } | null {
  const text = valueText(current) ?? '';
  const [from, to] = [before, after].map((value) => parseJson(valueText(value) ?? ''));
  const now = parseJson(text);
  const merged = revertObject(from, to, now);
  if (merged === conflict) return null;
  const data = utf8(text.replace(text.trim(), () => merged));
  return { data, keys: keyChanges(now, parseJson(merged)) };
}

const conflict = Symbol('conflict');

function revertObject(from?: JsonValue, to?: JsonValue, now?: JsonValue): string | typeof conflict {
  if (from?.kind !== 'object' || to?.kind !== 'object' || now?.kind !== 'object') return conflict;
  const members: string[] = [];
  const removed = [...from.members].filter(([key]) => !now.members.has(key));
  for (const [key, { lead }] of [...now.members, ...removed]) {
    const text = revertMember(from.members.get(key), to.members.get(key), now.members.get(key));
    if (text === conflict) return conflict;
    if (text !== undefined) members.push(lead + text);
  }
  const closing = now.text.slice(now.text.slice(0, -1).trimEnd().length);
  return `{${members.join(',')}${closing}`;
}

/** Undefined stands for an absent key. */
function revertMember(
  from?: JsonValue,
  to?: JsonValue,
  now?: JsonValue,
): string | undefined | typeof conflict {
  if (areEqual(from, to) || areEqual(from, now)) return now?.text;
  return areEqual(to, now) ? from?.text : revertObject(from, to, now);
}
