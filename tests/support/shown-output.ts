/* Keeps the output that the manual shows true. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './paths.ts';

/** Returns a `text` block of a page in `docs/`, by its heading and its index below that. */
export function outputOf(page: string, heading: string, index = 0): string {
  const sections = readFileSync(join(repositoryRoot, 'docs', page), 'utf8').split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const block = [...section.matchAll(/^ *```text\n(.*?)^ *```/gms)][index]?.[1];
  return block ?? assert.fail(`${page} has no output ${index} below "${heading}"`);
}

/**
 * Asserts that a command has printed the lines of an example, in their order. The example may leave
 * lines out, and have other numbers, durations, ids, identities and addresses.
 */
export function assertShows(example: string, output: string): void {
  const printed = shapesOf(output);
  let next = 0;
  for (const line of shapesOf(example)) {
    next = printed.indexOf(line, next) + 1;
    assert.ok(next > 0, `The manual shows a line like "${line}", but the output is:\n${output}`);
  }
}

function shapesOf(text: string): string[] {
  return text
    .replaceAll(/\b(?:x509|digest):[^\s,]+/g, 'USER')
    .replaceAll(/(?:MEERKAT_\w+=\S+ )*(?:npx |\S*\/)meerkat(?:\.js)? /g, 'meerkat ')
    .replaceAll(/https?:\/\/[\w.]+:\d+/g, 'URL')
    .replaceAll(/[\d.]+ (?:ms|s|min)(?: \d+ s)?\b/g, 'DURATION')
    .replaceAll(/0x[\da-f]+|\d+/g, '0')
    .split('\n')
    .map((line) => line.trim().replaceAll(/ +/g, ' '))
    .filter((line) => line !== '');
}
