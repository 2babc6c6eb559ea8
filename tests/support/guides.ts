import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './paths.ts';
import { readReleaseFile } from './releases.ts';

/**
 * Returns the shell scripts of pages in `docs/`, by their heading and their index below it, as in
 * `Replace a disk 2`.
 */
export function scriptsOf(...pages: readonly string[]): Map<string, string> {
  const sections = pages.flatMap((page) => readPage(`docs/${page}`).split(/^##+ /m));
  const entries = sections.flatMap((section) => {
    const heading = section.slice(0, section.indexOf('\n'));
    const blocks = [...section.matchAll(/^ *```sh\n(.*?)^ *```/gms)];
    return blocks.map(([, script = ''], at) => [`${heading} ${at}`, script.trimStart()] as const);
  });
  const scripts = new Map(entries);
  assert.equal(scripts.size, entries.length, 'a heading with scripts is unique');
  return scripts;
}

/** With `GUIDES=release`, the pages are those of the newest release. */
function readPage(path: string): string {
  if (process.env.GUIDES === 'release') return readReleaseFile(path);
  return readFileSync(join(repositoryRoot, path), 'utf8');
}
