import { errorText } from '@meerkat/protocol';
import { limits } from '../base/limits.ts';

const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g;

/**
 * Indents valid JSON. Only white space changes: `JSON.stringify` would round 64-bit numbers,
 * reorder numeric keys and drop repeated ones. The formatter of `jsonc-parser` does not limit the
 * indentation, and runs out of memory on 40 KB of brackets.
 */
export function indentJson(json: string): string {
  let depth = 0;
  const newLine = (change: number) => {
    depth += change;
    return `\n${'  '.repeat(Math.min(depth, limits.indentLevels))}`;
  };
  const spaced = (json.match(tokens) ?? []).map((token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    return token === ':' ? ': ' : token;
  });
  return spaced.join('');
}

/** Whether `text` begins like a JSON object or array. */
export function looksLikeJson(text: string): boolean {
  return /^\s*[{[]/.test(text);
}

/** Whether `text` is a valid JSON object or array. */
export function isJson(text: string): boolean {
  return looksLikeJson(text) && jsonError(text) === undefined;
}

/** The parser's message if `text` is not valid JSON. */
export function jsonError(text: string): string | undefined {
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}

/** Splits a line of indented JSON into parts, each with the class of its colour. */
export function colourJson(line: string): { text: string; kind: string | undefined }[] {
  return line.split(/("[^"\\]*(?:\\.[^"\\]*)*"|[\w.+-]+)/).map((text, index, parts) => {
    if (index % 2 === 0) return { text, kind: undefined };
    if (!text.startsWith('"')) return { text, kind: 'json-literal' };
    return { text, kind: parts[index + 1]?.startsWith(':') ? 'json-key' : 'json-string' };
  });
}
