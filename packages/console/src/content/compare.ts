import type { ZnodeData } from '@meerkat/api';
import { readableData } from '@meerkat/api/text';
import { diffArrays } from 'diff';
import { limits } from '../base/limits.ts';
import { decode, hexDump } from './bytes.ts';
import { indentJson, isJson } from './json.ts';

/** A run of lines that both texts have, or only one. */
export interface Block {
  readonly value: readonly string[];
  readonly added: boolean;
  readonly removed: boolean;
}

/** Two texts, compared by lines. */
export interface Comparison {
  readonly kind: 'equal' | 'whiteSpace' | 'different';
  readonly blocks: readonly Block[];
}

/**
 * Compares two texts. If only their white space differs, the lines show it.
 *
 * @param layOut puts a text into the form in which other differences are shown
 */
export function compareTexts(
  from: string,
  to: string,
  layOut = (text: string) => text,
): Comparison {
  if (from !== to && from.replace(/\s/g, '') === to.replace(/\s/g, ''))
    return { kind: 'whiteSpace', blocks: compareLines(withSigns(from), withSigns(to)) };
  const blocks = compareLines(layOut(from), layOut(to));
  return { kind: from === to ? 'equal' : 'different', blocks };
}

/** Data as a text: itself, or a hex dump of all its bytes after what is readable in them. */
export function textOf(encoded: ZnodeData): string {
  if (encoded.encoding !== 'base64') return encoded.data ?? '';
  const bytes = decode(encoded);
  const [readable, dump] = [readableData(bytes), hexDump(bytes, Infinity)];
  return readable === null || readable.form === 'hex'
    ? dump
    : `${indented(readable.text)}\n\n${dump}`;
}

/** Indents JSON, and leaves other texts as they are. */
export function indented(text: string): string {
  return isJson(text) ? indentJson(text) : text;
}

/** The equal ends are left out first, so that too many differences still begin at the first one. */
function compareLines(fromText: string, toText: string): Block[] {
  const [from, to] = [linesOf(fromText), linesOf(toText)];
  const shorter = Math.min(from.length, to.length);
  let [head, tail] = [0, 0];
  while (head < shorter && from[head] === to[head]) head++;
  while (head + tail < shorter && from.at(-1 - tail) === to.at(-1 - tail)) tail++;
  const [old, next] = [from.slice(head, from.length - tail), to.slice(head, to.length - tail)];
  const middle = diffArrays(old, next, { maxEditLength: limits.diffEdits }) ?? [
    { value: old, added: false, removed: true },
    { value: next, added: true, removed: false },
  ];
  const equal = (value: string[]): Block => ({ value, added: false, removed: false });
  const blocks = [equal(from.slice(0, head)), ...middle, equal(from.slice(from.length - tail))];
  return blocks.filter(({ value }) => value.length > 0);
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}

function withSigns(text: string): string {
  return text.replace(/\s/g, (space) => signs[space] ?? `\\u{${space.charCodeAt(0).toString(16)}}`);
}

const signs: Readonly<Record<string, string>> = { ' ': '·', '\t': '→', '\r': '\\r', '\n': '¶\n' };
