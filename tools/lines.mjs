// `npm run lines`: prints the lines of source of each package, without tests, their helpers and
// generated files.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sourceFiles } from './checks/source-files.mjs';
import { root } from './set-up.mjs';

const files = sourceFiles(['packages']);
if (files === undefined) throw new Error('Cannot count the lines: this is not a git clone');
/** @type {Map<string, number>} */
const lines = new Map();
for (const file of files.toSorted()) {
  const [, name, path = ''] = /^packages\/([^/]+)\/src(\/.*)/.exec(file) ?? [];
  if (name === undefined || /\.test\.tsx?$|\/testing\//.test(path)) continue;
  const count = readFileSync(join(root, file), 'utf8').split('\n').length - 1;
  lines.set(name, (lines.get(name) ?? 0) + count);
}
for (const [name, count] of lines) console.log(`${String(count).padStart(7)}  ${name}`);
