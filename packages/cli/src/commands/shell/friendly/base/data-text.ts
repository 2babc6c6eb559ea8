import { encodeData } from '@meerkat/api/transfer';
import { shellLimits } from '@meerkat/shell';
import { printable } from '../../../../base/terminal/printable.ts';
import type { Style } from '../../../../base/terminal/style.ts';

/** Returns data as text; undefined when it is binary. */
export function textOf(bytes: Uint8Array | null): string | undefined {
  const { data, encoding } = encodeData(bytes);
  return encoding === 'utf8' ? (data ?? '') : undefined;
}

/** Like `printable`, but keeps line feeds and tabs. */
export function printableText(text: string): string {
  return text.replace(/[^\n\t]+/g, printable);
}

/** Whether a text is a JSON object or array. */
export function isJson(text: string): boolean {
  try {
    return JSON.parse(text) instanceof Object;
  } catch {
    return false;
  }
}

/**
 * Returns printable text, indented and coloured if it is JSON. Only white space changes: parsed
 * values would lose the last digits of 64-bit numbers, repeated keys and the order of keys.
 */
export function formatText(text: string, style: Style): string {
  if (!isJson(text)) return printableText(text);
  const tokens = text.match(jsonToken) ?? [];
  let depth = 0;
  let result = '';
  const newLine = (indents: number): string => `\n${'  '.repeat(indents)}`;
  for (const [at, token] of tokens.entries()) {
    if (token === '{' || token === '[') result += token + newLine(++depth);
    else if (token === '}' || token === ']') result += newLine(--depth) + token;
    else if (token === ',') result += token + newLine(depth);
    else if (token === ':') result += ': ';
    else if (!token.startsWith('"')) result += style('yellow', token.replace(/\s/g, ''));
    else result += style(tokens[at + 1] === ':' ? 'cyan' : 'green', printable(token));
    if (depth > shellLimits.jsonDepthMax) return printableText(text);
  }
  return result;
}

/** A string, an empty object or array, another value, or punctuation. */
const jsonToken = /"[^"\\]*(?:\\.[^"\\]*)*"|[[{]\s*[\]}]|[\w.+-]+|\S/g;
