import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgram } from '../../support/child-processes.ts';
import { meerkatPath } from '../../support/shipped-command.ts';
import { openFiles } from '../../support/stored-data.ts';
import { unpackRelease } from '../../support/stored-releases.ts';

/* Each side file is refused with the same words if a later release has written it. */

const asText = (text: string): string => `format 9\n${text}`;
const asJson = (text: string): string => text.replace('{', '{"format":9,');

const cases = [
  ['member', 'data/version-2/foreignVoters', asText, 'server zoo.cfg'],
  ['member', 'data/version-2/restored', asText, 'server zoo.cfg'],
  ['member', 'data/version-2/adopting', asText, 'server zoo.cfg'],
  ['member', 'data/version-2/sessionSecret', () => '{"format":9}', 'server zoo.cfg'],
  ['backup-plain', 'data/backup.id', asJson, 'backup run zoo.cfg'],
  ['backup-plain', 'data/backup.status', asJson, 'doctor zoo.cfg'],
  ['backup-plain', 'data/cloned', asText, 'restore zoo.cfg --source store --at latest'],
  ['history', 'data/history/authors.0', asJson, 'history -r / --source data'],
  ['init', 'cluster/ensemble.json', asJson, 'user add billing --folder cluster'],
] as const;

const stored = unpackRelease('0.2.0');

for (const [example, file, mark, line] of cases) {
  test(`${file} in a later format is refused and stays as it is`, async () => {
    const cwd = await openFiles(join(stored, example));
    const path = join(cwd, file);
    const text = mark(existsSync(path) ? readFileSync(path, 'utf8') : '');
    writeFileSync(path, text);
    const args = [meerkatPath, ...line.split(' ')];
    const { code, stdout, stderr } = await runProgram(process.execPath, args, { cwd });
    const output = (stdout + stderr).replace(/\s+/g, ' ');
    assert.match(output, /has format 9, but this release reads format [1-3]/);
    assert.doesNotMatch(stderr, /^ +at /m);
    assert.ok(code, output);
    assert.equal(readFileSync(path, 'utf8'), text);
  });
}
