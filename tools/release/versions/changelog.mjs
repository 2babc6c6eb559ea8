// Reads CHANGELOG.md, which has the format of keepachangelog.com.

/**
 * @typedef {object} Changelog
 * @property {string} unreleased the notes for the next release
 * @property {{ version: string, notes: string }[]} releases the newest first
 * @property {string[]} problems deviations from the format
 */

const unreleasedHeading = '## [Unreleased]';
const kinds = ['Added', 'Changed', 'Deprecated', 'Removed', 'Fixed', 'Security'];

/**
 * @param {string} text
 * @returns {Changelog}
 */
export function parseChangelog(text) {
  const [, first = '', ...sections] = text.split(/^(?=## )/m);
  /** @type {Changelog} */
  const changelog = { unreleased: notesOf(first), releases: [], problems: [] };
  /** @type {(line: string, expected: string) => unknown} */
  const report = (line, expected) =>
    changelog.problems.push(`CHANGELOG.md has "${line}", expected ${expected}.`);
  if (headingOf(first) !== unreleasedHeading) report(headingOf(first), `"${unreleasedHeading}"`);
  for (const section of sections) {
    const version = /^## \[(\d+\.\d+\.\d+)\] - \d{4}-\d\d-\d\d$/.exec(headingOf(section))?.[1];
    if (version === undefined) report(headingOf(section), '"## [X.Y.Z] - YYYY-MM-DD"');
    else changelog.releases.push({ version, notes: notesOf(section) });
  }
  for (const [line, kind = ''] of text.matchAll(/^### (.*)/gm)) {
    if (!kinds.includes(kind)) report(line, `one of ${kinds.join(', ')}`);
  }
  return changelog;
}

/**
 * Makes the unreleased notes those of a release.
 * @param {string} text
 * @param {string} version
 * @param {Date} date
 */
export function addRelease(text, version, date) {
  const heading = `## [${version}] - ${date.toISOString().slice(0, 10)}`;
  return text.replace(`\n${unreleasedHeading}\n`, `$&\n${heading}\n`);
}

/**
 * Lists the versions that a release with these notes may have. Before 1.0.0, a minor release may
 * break a name.
 * @param {string} previous
 * @param {string} notes
 * @returns {string[]} the lowest first
 */
export function allowedVersions(previous, notes) {
  const [major = 0, minor = 0, patch = 0] = previous.split('.').map(Number);
  const breaks = /^(### Removed|- \*\*Breaking)/m.test(notes);
  const adds = /^### (Added|Changed|Deprecated)/m.test(notes);
  return [
    ...(breaks || adds ? [] : [`${major}.${minor}.${patch + 1}`]),
    ...(breaks && major > 0 ? [] : [`${major}.${minor + 1}.0`]),
    `${major + 1}.0.0`,
  ];
}

/** @param {string} section */
function headingOf(section) {
  return section.split('\n', 1).join('');
}

/** @param {string} section */
function notesOf(section) {
  return section.slice(headingOf(section).length).trim();
}
