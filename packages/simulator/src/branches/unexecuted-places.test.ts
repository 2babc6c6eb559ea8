import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { linesMaxOf, sumByFolder } from './branch-record.ts';
import { unexecutedPlaces } from './unexecuted-places.ts';

test('the report names the source lines of code that a seed does not execute, and no others', () => {
  const command = fileURLToPath(new URL('./simulate-branches.ts', import.meta.url));
  const args = [command, '--seeds', '1', 'tree/tree.ts', 'rules/confinement.ts'];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  const source = readFileSync(new URL('../../../engine/src/tree/tree.ts', import.meta.url), 'utf8');
  const reported = [...stdout.matchAll(/^packages\/engine\/src\/tree\/tree\.ts:(\d+)/gm)].map(
    ([, line]) => source.split('\n')[Number(line) - 1]?.trim() ?? '',
  );
  assert.ok(
    reported.some((line) => line.startsWith('compactMemory(')),
    'no simulated member is short of memory',
  );
  assert.ok(
    !reported.some((line) => line.startsWith('overwriteStat(')),
    'the restores in the series of backups call it',
  );
  assert.ok(!reported.some((line) => line.startsWith('createNode(')));
  // A class without instances is listed by its members, on every version of Node.js.
  assert.match(stdout, /confinement\.ts:[\d-]+ {2}mayRead\(/);
  assert.match(stdout, /^tree: \d+ places in \d+ lines/m);
});

test('a place has neither the comment before its code nor the lines that only close it', () => {
  const script = ['if (rare) {', '  // Why.', '  fail(', "    'reason',", '  );', '}'].join('\n');
  const ranges = [{ startOffset: script.indexOf('{'), endOffset: script.length, count: 0 }];
  const places = unexecutedPlaces([{ functionName: '', isBlockCoverage: true, ranges }], script);
  assert.deepEqual(places, [{ firstLine: 3, lastLine: 4, code: "fail( 'reason', ); }" }]);
});

test('a folder counts each line once, and may exceed its record only by the margin', () => {
  const place = (firstLine: number, lastLine: number) => ({ firstLine, lastLine, code: '' });
  const sums = sumByFolder(
    new Map([
      ['replica.ts', [place(1, 1)]],
      ['tree/tree.ts', [place(5, 5), place(5, 7)]],
      ['tree/walks/long-list.ts', [place(5, 5)]],
    ]),
  );
  assert.deepEqual(Object.fromEntries(sums), {
    '.': { places: 1, lines: 1 },
    tree: { places: 3, lines: 4 },
  });
  const record = { tree: { lines: 200, reason: '' } };
  assert.deepEqual([linesMaxOf(record, 'tree'), linesMaxOf(record, 'new')], [230, 10]);
});
