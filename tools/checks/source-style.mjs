// Rules of style that no linter has: see `findStyleErrors` and `findDocumentErrors`. Part of
// `npm run check`.
// `node tools/checks/source-style.mjs <folder or file> ...` lists the errors of these only.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { root } from '../shared/set-up.mjs';
import { documentFiles, sourceFiles } from './source-files.mjs';

/** @typedef {{ line: number, message: string }} StyleError */

const maxCommentColumns = 100;
const maxDocumentColumns = 160;
const minWordsOfTestName = 4;
const testNames = /\btest\(\s*(['"`])((?:\\.|(?!\1)[\s\S])*)\1/g;
/** A `@typedef` needs no declaration behind it; the first comment may be the file's. */
const commentsOfComments = /(?<=\S\s*)\/\*\*(?:(?!\*\/|@typedef|@import)[\s\S])*\*\/\s*(?=\/\*\*)/g;

/**
 * Checks all sources and documents.
 * @returns {number} how many errors it printed
 */
export function checkSourceStyle() {
  const files = checkedFiles(['.']);
  if (files.length === 0) {
    console.log('Skipped: not a git clone.');
    return 0;
  }
  return printErrors(files);
}

/**
 * - Comment lines have at most 100 columns: the formatter wraps code only.
 * - A doc comment documents the declaration behind it, not another comment.
 * - The name of a test is a sentence: four words at least.
 * - The tests of a package share a process, so `after` is the only hook at the top level of a file.
 * @param {string} path
 * @param {string} text
 * @returns {StyleError[]}
 */
export function findStyleErrors(path, text) {
  /** @type {StyleError[]} */
  const errors = [];
  const lines = text.split('\n');
  for (const [index, line] of lines.entries()) {
    const add = (/** @type {string} */ message) => errors.push({ line: index + 1, message });
    if (line.length > maxCommentColumns && /^\s*(\/\/|\/?\*)/.test(line)) {
      add(`comment has ${line.length} columns, at most ${maxCommentColumns} are allowed`);
    }
  }
  const addAt = (/** @type {number} */ offset, /** @type {string} */ message) =>
    errors.push({ line: text.slice(0, offset).split('\n').length, message });
  for (const { index } of text.matchAll(commentsOfComments)) {
    addAt(index, 'doc comment is followed by another one');
  }
  if (!path.endsWith('.test.ts')) return errors;
  for (const { index, 2: name = '' } of text.matchAll(testNames)) {
    if (name.split(/\s+/).length >= minWordsOfTestName) continue;
    addAt(index, `test name "${name}" is not a sentence of ${minWordsOfTestName} words or more`);
  }
  if (!path.startsWith('packages/')) return errors;
  for (const { index } of text.matchAll(/^(test\.)?(before|beforeEach|afterEach)\(/gm)) {
    addAt(index, 'hook would apply to all files of the package; move it into a describe');
  }
  return errors;
}

/**
 * Lines have at most 160 columns, except in tables and code blocks.
 * @param {string} text a Markdown document
 * @returns {StyleError[]}
 */
export function findDocumentErrors(text) {
  /** @type {StyleError[]} */
  const errors = [];
  let isCode = false;
  const lines = text.split('\n');
  for (const [index, line] of lines.entries()) {
    const add = (/** @type {string} */ message) => errors.push({ line: index + 1, message });
    if (line.trimStart().startsWith('```')) isCode = !isCode;
    if (isCode) continue;
    if (line.length > maxDocumentColumns && !line.startsWith('|')) {
      add(`line has ${line.length} columns, at most ${maxDocumentColumns} are allowed`);
    }
  }
  return errors;
}

/**
 * @param {readonly string[]} files
 * @returns {number} how many errors they have
 */
function printErrors(files) {
  const errors = files.flatMap(errorsIn);
  for (const error of errors) console.log(error);
  return errors.length;
}

/**
 * @param {string} file
 * @returns {string[]}
 */
function errorsIn(file) {
  const text = readFileSync(join(root, file), 'utf8');
  const errors = file.endsWith('.md') ? findDocumentErrors(text) : findStyleErrors(file, text);
  return errors.map(({ line, message }) => `${file}:${line}: ${message}`);
}

/** @param {readonly string[]} paths */
function checkedFiles(paths) {
  return [...(sourceFiles(paths) ?? []), ...(documentFiles(paths) ?? [])];
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const errors = printErrors(checkedFiles(process.argv.slice(2)));
  console.log(errors === 0 ? 'No errors.' : `${errors} errors`);
  process.exitCode = errors === 0 ? 0 : 1;
}
