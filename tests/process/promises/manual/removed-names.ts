/** Reads the changelog's tables of removed names, which excuse a break of the first promise. */

import { changelog, newestRelease } from '../../../support/releases.ts';

/** The code spans of one row. */
export interface Removal {
  readonly removed: readonly string[];
  readonly replacements: readonly string[];
}

/** Returns the rows of each table `| Removed | Replacement |` in a text. */
export function removalsIn(notes: string): Removal[] {
  const tables = notes.match(/(?<=^\| Removed \| Replacement \|\n.*\n)(\|.*\n)+/gm) ?? [];
  return tables
    .flatMap((table) => table.trimEnd().split('\n'))
    .map((row) => {
      const [, removed = '', replacements = ''] = row.split('|');
      return { removed: spansOf(removed), replacements: spansOf(replacements) };
    });
}

/** The rows of all sections after the newest release. */
export const removals: readonly Removal[] = removalsIn(
  changelog.slice(0, changelog.indexOf(`\n## [${newestRelease}]`) + 1),
);

/** In a cell, an option by itself belongs to the command before it. */
function spansOf(cell: string): string[] {
  let command = '';
  return [...cell.matchAll(/`([^`]+)`/g)].map(([, span = '']) => {
    if (span.startsWith('-')) return `${command} ${span}`.trim();
    command = span.replace(/ -.*/, '');
    return span;
  });
}

/** Whether a row has the command of these words, with some of their options or without any. */
export function listsCommand(rows: readonly Removal[], words: readonly string[]): boolean {
  const matches = (word: string, index: number): boolean =>
    word.startsWith('-') ? words.includes(word) : words[index] === word;
  return rows
    .flatMap(({ removed }) => removed)
    .some((span) => span.startsWith('meerkat ') && span.split(' ').slice(1).every(matches));
}

/**
 * Returns the errors in the compiler's output that no row excuses. The row of `Type.member` excuses
 * only an error that quotes both names.
 */
export function unlistedErrors(rows: readonly Removal[], output: string): string[] {
  const names = rows.flatMap(({ removed }) => removed).filter((span) => /^[\w.]+$/.test(span));
  const isListed = (error: string): boolean =>
    names.some((name) => name.split('.').every((part) => new RegExp(`'${part}['<]`).test(error)));
  return (output.match(/^\S.*(\n .*)*/gm) ?? []).filter((error) => !isListed(error));
}
