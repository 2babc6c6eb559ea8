import { printable, widthOf } from './printable.ts';
import type { Tone } from './style.ts';
import type { Display } from './table.ts';

/**
 * Returns printable lines of a paragraph, broken between words to fit into a terminal. `wrap-ansi`
 * loads as slowly as `string-width`, and would separate a number from its unit.
 */
export function proseLines(text: string, display: Display, tone?: Tone): string[] {
  const { style, columns = Number.POSITIVE_INFINITY } = display;
  const lines: string[] = [];
  for (const word of printable(text).split(spaceBeforeWord)) {
    const last = lines.at(-1);
    if (last === undefined || widthOf(`${last} ${word}`) > columns) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return tone === undefined ? lines : lines.map((line) => style(tone, line));
}

/** Joins blocks of lines with empty lines, and leaves out empty blocks. */
export function joinBlocks(...blocks: (readonly string[])[]): string[] {
  return blocks.flatMap((block) => (block.length === 0 ? [] : ['', ...block])).slice(1);
}

/** A unit stays with its number. */
const spaceBeforeWord = / (?!(?:ms|s|min|h|d)\b)/;
