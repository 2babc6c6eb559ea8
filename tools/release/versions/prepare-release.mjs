// Prepares the commit and the tag of a release, and checks them before they are published.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../shared/set-up.mjs';
import { addRelease, allowedVersions, parseChangelog } from './changelog.mjs';
import { readSource, versionChanges } from './versioned-files.mjs';

/** Files with addresses that become part of the published packages. */
const filesWithAddresses = ['package.json', 'deploy/debian/control-files/control'];

/**
 * Sets the version everywhere, dates the changelog, commits and tags.
 * @param {string} version
 * @returns {string[]} the reasons for a refusal, in which case nothing has changed
 */
export function prepareRelease(version) {
  if (!/^((0|[1-9]\d*)\.){2}(0|[1-9]\d*)$/.test(version)) {
    return [`The version is ${version}, expected three numbers, as in 1.2.3.`];
  }
  const tag = `v${version}`;
  const text = readSource('CHANGELOG.md');
  const changelog = parseChangelog(text);
  const problems = [
    ...gitProblems(tag),
    ...changelog.problems,
    ...notesProblems(version, changelog.unreleased, changelog.releases[0]?.version),
    ...addressProblems(),
  ];
  if (problems.length > 0) return problems;

  const changes = versionChanges(version);
  changes.set('CHANGELOG.md', addRelease(text, version, new Date()));
  for (const [path, changed] of changes) writeFileSync(join(root, path), changed);
  git('commit', '--all', '--message', `release: ${version}`);
  git('tag', '--annotate', '--message', `Meerkat ${version}`, tag);
  console.log(`Committed and tagged ${tag}. To publish it: git push --atomic origin main ${tag}`);
  return [];
}

/**
 * Checks that the sources are prepared for a tag, and if so, prints the release notes.
 * @param {string} tag
 * @returns {string[]} the reasons for a refusal
 */
export function checkRelease(tag) {
  const changelog = parseChangelog(readSource('CHANGELOG.md'));
  const [release, previous] = changelog.releases;
  if (release === undefined || tag !== `v${release.version}` || changelog.unreleased !== '') {
    return [`CHANGELOG.md does not begin with ${tag}. Create tags with npm run release.`];
  }
  const { version, notes } = release;
  const problems = [
    ...changelog.problems,
    ...notesProblems(version, notes, previous?.version),
    ...addressProblems(),
    ...[...versionChanges(version).keys()].map((path) => `${path} has another version.`),
  ];
  if (problems.length === 0) console.log(notes);
  return problems;
}

/** @param {string} tag */
function* gitProblems(tag) {
  if (git('branch', '--show-current') !== 'main') yield 'The branch is not main. Switch to it.';
  if (git('status', '--porcelain') !== '') yield 'Some changes are not committed: see git status.';
  if (git('tag', '--list', tag) !== '') yield `The tag ${tag} exists. Choose another version.`;
}

/**
 * @param {string} version
 * @param {string} notes
 * @param {string | undefined} previous
 */
function* notesProblems(version, notes, previous) {
  if (!/^### .*^- /ms.test(notes)) {
    yield 'CHANGELOG.md lists no changes. Add them under [Unreleased], below a heading for their kind.';
  }
  if (previous === undefined) return;
  const allowed = allowedVersions(previous, notes);
  if (!allowed.includes(version)) {
    yield `The changes since ${previous} need ${allowed.join(' or ')}: see docs/internals/testing.md#write-the-changelog.`;
  }
}

function addressProblems() {
  return filesWithAddresses
    .filter((path) => readSource(path).includes('example.org'))
    .map(
      (path) =>
        `${path} has the placeholder example.org. Replace it: see docs/internals/testing.md#releasing.`,
    );
}

/** @param {string[]} args */
function git(...args) {
  return execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
}
