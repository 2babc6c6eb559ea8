// The parts of a generated page.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../shared/set-up.mjs';

/** Reads a file, by its path from the top of the repository. */
export function readSource(path: string): string {
  return readFileSync(join(root, path), 'utf8');
}

/**
 * Joins the parts of a page, and leaves out the empty ones.
 * @param source tells a contributor where to change the text
 */
export function page(title: string, source: string, parts: readonly string[]): string {
  const notice = `<!-- Generated from ${source} by \`npm run generate\`. Do not edit. -->`;
  return `${[`# ${title}`, notice, ...parts].filter((part) => part !== '').join('\n\n')}\n`;
}

/** Breaks a text into lines of at most 160 columns. */
export function paragraph(text: string): string {
  const line = text.trim().replaceAll(/\s+/g, ' ');
  return (line.match(/\S.{0,159}(?= |$)/g) ?? []).join('\n');
}

/** Returns nothing for a table without rows. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}

export function codeBlock(text: string): string {
  return `\`\`\`text\n${text.trim()}\n\`\`\``;
}

/** Returns names as code, with commas. */
export function code(...names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(', ');
}
