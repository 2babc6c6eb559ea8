import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repositoryRoot } from '../../support/paths.ts';
import {
  isInHistory,
  newestRelease,
  readReleaseFile,
  releaseFiles,
  releaseRevision,
} from '../../support/releases.ts';
import { type CommandUse, usesInPage, usesInReference } from './manual/command-uses.ts';
import { refusalOf } from './manual/refusal.ts';
import {
  listsCommand,
  type Removal,
  removals,
  removalsIn,
  unlistedErrors,
} from './manual/removed-names.ts';
import { helpRecord } from './surface/help-record.ts';

/*
 * The present parser accepts the commands in the manual of the newest release, except those that
 * the changelog lists as removed. The soak `journey-of-release` runs the scripts of its guides.
 */

const skip = !isInHistory(releaseRevision) && `this clone lacks ${releaseRevision}`;

function unlistedBreaks(uses: readonly CommandUse[], rows: readonly Removal[]): string[] {
  return uses.flatMap((use) => {
    const refusal = refusalOf(use);
    if (refusal === null || listsCommand(rows, use.words)) return [];
    return `meerkat ${use.words.join(' ')}: ${refusal}`;
  });
}

test(`the commands in the pages of ${newestRelease} are accepted or listed`, { skip }, () => {
  const isPage = /^(README.*|packages\/\w+\/README|(docs\/(guides|reference)|examples)\/.*)\.md$/;
  const pages = releaseFiles().filter((path) => isPage.test(path));
  const uses = pages.map(readReleaseFile).flatMap(usesInPage);
  assert.ok(uses.filter(({ kind }) => kind === 'line').length > 100);
  assert.ok(uses.filter(({ kind }) => kind === 'mention').length > 100);
  assert.deepEqual(unlistedBreaks(uses, removals), []);
});

test(`the options and examples in the help of ${newestRelease} are accepted or listed`, {
  skip,
}, () => {
  const uses = usesInReference(readReleaseFile(helpRecord));
  assert.ok(uses.length > 400);
  assert.deepEqual(unlistedBreaks(uses, removals), []);
});

test('the options and examples in the present record of the help are accepted', () => {
  const uses = usesInReference(readFileSync(join(repositoryRoot, helpRecord), 'utf8'));
  assert.ok(uses.length > 400);
  assert.deepEqual(unlistedBreaks(uses, []), []);
});

test('the replacements in the changelog are accepted', () => {
  const spans = removals.flatMap(({ replacements }) => replacements).map((span) => `\`${span}\``);
  assert.deepEqual(unlistedBreaks(spans.flatMap(usesInPage), []), []);
});

const rows = removalsIn(`
| Removed | Replacement |
|---|---|
| \`meerkat gone\`, \`meerkat status --old\`, \`--older\` | \`meerkat status\` |
| \`Held\`, \`RunningServer.stop\` | \`Lease\`, \`close\` |
`);

test('a refused command is a break, unless a row has it', () => {
  const page = [
    'Run `meerkat member remove`, `meerkat gone`, or `meerkat member\nleave`.',
    '```sh',
    'meerkat status --json --older | jq .health   # meerkat comment',
    'ssh zk1 "meerkat status --oldest"',
    'kubectl exec meerkat-0 -- meerkat doctor \\\n  --old',
    'sudo meerkat member remove',
    'meerkat shell -server zk1:2181 --bare cat /a',
    '```',
  ].join('\n');
  const help =
    '## meerkat history list\n## meerkat top\n\nOptions:\n  -x, --sort <column>  order\n';
  const breaks = unlistedBreaks([...usesInPage(page), ...usesInReference(help)], rows);
  assert.deepEqual(
    breaks.map((text) => text.replace(/: .*/s, '')),
    [
      'meerkat status --oldest',
      'meerkat doctor --old',
      'meerkat member remove',
      'meerkat shell -server zk1:2181 --bare cat /a',
      'meerkat member leave',
      'meerkat history list',
      'meerkat top -x',
    ],
  );
});

test('an error of the compiler is a break, unless a row has its name', () => {
  const errors = [
    `a.ts(1,1): error TS2305: Module '"meerkat/client/recipes"' has no exported member 'Held'.`,
    `a.ts(2,1): error TS2339: Property 'stop' does not exist on type 'RunningServer'.`,
    `a.ts(3,1): error TS2339: Property 'stop' does not exist on type 'TestEnsemble'.`,
    `a.ts(4,1): error TS2305: Module '"meerkat/client/recipes"' has no exported member 'Lease'.`,
  ];
  assert.deepEqual(unlistedErrors(rows, `${errors.join('\n')}\n`), errors.slice(2));
});
