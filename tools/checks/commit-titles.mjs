// Titles of commits: `package: what changed`, at most 72 characters. Part of `npm run check`.
import { spawnSync } from 'node:child_process';
import { root } from '../set-up.mjs';

/**
 * The rule holds for the commits behind this one. A published title cannot be mended: after a
 * mistake, name the commit that has it.
 */
const lastUnchecked = '5a0458d4bfdd4ea945f9cd8de85d71fe1309b418';

const maxCharacters = 72;
const form = /^([a-z][a-z-]*(, [a-z][a-z-]*)*: \S|Revert "|(fixup|squash|amend)! )/;

/**
 * Checks the titles of the current branch, where its history is available.
 * @returns {number} how many errors it printed
 */
export function checkCommitTitles() {
  const top = git('rev-parse', '--show-prefix');
  const isBehind = top === '' && git('merge-base', '--is-ancestor', lastUnchecked, 'HEAD') === '';
  if (!isBehind) {
    console.log(`Skipped: the history up to ${lastUnchecked.slice(0, 7)} is not available.`);
    return 0;
  }
  const log = git('log', '--no-merges', '--format=%h %s', `${lastUnchecked}..HEAD`) ?? '';
  const commits = log.split('\n').filter((line) => line !== '');
  const errors = commits.flatMap((line) => {
    const hash = line.slice(0, line.indexOf(' '));
    return findTitleErrors(line.slice(hash.length + 1)).map((message) => `${hash}: ${message}`);
  });
  for (const error of errors) console.log(error);
  if (errors.length === 0) console.log(`${commits.length} commits checked.`);
  return errors.length;
}

/**
 * @param {string} title
 * @returns {string[]}
 */
export function findTitleErrors(title) {
  const errors = [];
  if (title.length > maxCharacters) {
    errors.push(`title has ${title.length} characters, at most ${maxCharacters} are allowed`);
  }
  if (!form.test(title)) errors.push(`title "${title}" has not the form "package: what changed"`);
  return errors;
}

/**
 * @param {string[]} args
 * @returns {string | undefined} what git printed, without the last line break; undefined when it
 * failed
 */
function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.replace(/\n$/, '') : undefined;
}
