// Finds functions, classes, constants and methods of the product that only tests use, or nothing.
// Such code looks like a rule that is in force, and is none. Names are compared as words, so a name
// that the product has elsewhere hides a finding.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../shared/set-up.mjs';
import { sourceFiles } from './source-files.mjs';

/** The packages that run in a server or a command. The others are libraries. */
const checked = /^packages\/(api|archive|cli|engine|protocol|security|server|shell|subtree)\/src\//;
const ofTests = /\.test\.ts$|\/testing\/.*\.ts$|^tests\//;
/** Names that the product does not have to use, with the reason. */
const exempt = [
  // Node's streams call them.
  /^_(read|write|final|destroy)$/,
  // They show private state to the tests of invariants, and decide nothing.
  /^(containerCount|ttlCount|blockBytesFor)$/,
];
const declaration =
  /^export (?:async )?(?:function\*?|class|const) (\w+)|^ {2}(?:static |async |get |override )*(\w+)\(.*(?:\{\}?|\()$/gm;

/** @returns {number} the number of findings */
export function checkTestOnlySource() {
  const files = (sourceFiles(['packages', 'tools', 'bench', 'examples']) ?? []).filter(
    (file) => !ofTests.test(file.replace('packages/testing/', '')),
  );
  const sources = files.map((file) => ({ file, code: codeOf(file) }));
  /** @type {Map<string, number>} */
  const uses = new Map();
  for (const { code } of sources) {
    for (const [word] of code.matchAll(/\w+/g)) uses.set(word, (uses.get(word) ?? 0) + 1);
  }
  let found = 0;
  for (const { file, code } of sources.filter((source) => checked.test(source.file))) {
    for (const [, exported, member] of code.matchAll(declaration)) {
      const name = exported ?? member ?? '';
      if (uses.get(name) !== 1) continue;
      if (exempt.some((pattern) => pattern.test(name))) continue;
      console.log(`${file}: the product does not use ${name}; call it, or remove it`);
      found++;
    }
  }
  return found;
}

/**
 * Returns a file without its comments and its lists of exports, which use nothing.
 * @param {string} file
 */
function codeOf(file) {
  return readFileSync(join(root, file), 'utf8')
    .replace(/^\s*\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm, '')
    .replace(/^export (type )?\{[^}]*\}.*/gm, '');
}
