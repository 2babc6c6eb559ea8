import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { otherRows, rows } from './rows.ts';
import { Run } from './run.ts';
import { formatScenario, parseScenario } from './scenario.ts';
import { newSite } from './site.ts';
import { stateKey } from './state-key.ts';

async function keyAfter(text: string, isSymmetric = true): Promise<string> {
  const { setup, steps } = parseScenario(text);
  const run = new Run(newSite(setup));
  for (const step of steps) await run.take(step);
  return stateKey(run.site, { hasCopies: false, isSymmetric });
}

test('the oracle has the rows of the table of lost disks in design.md', () => {
  const page = readFileSync(
    new URL('../../../../docs/internals/design.md', import.meta.url),
    'utf8',
  );
  const [table = ''] = /^\| \*\*No loss[\s\S]*?\n\n/m.exec(page) ?? [];
  const names = [...Object.values(rows), ...otherRows];
  const found = [...table.matchAll(/^\| ([^*].*?) \|/gm)].map(
    ([, cell = '']) => names.find((name) => cell.startsWith(name)) ?? cell,
  );
  assert.deepEqual(found.sort(), names.sort());
});

test('empty voters with new lines found a second ensemble, unless they hear the first one', async () => {
  const resultOf = async (last: string) => {
    const { setup, steps } = parseScenario(
      `3 autocreate replacing: start all, kill 1, list 1, kill all, ${last}`,
    );
    const run = new Run(newSite(setup));
    const results = [];
    for (const step of steps) results.push(await run.take(step));
    assert.deepEqual(
      results.flatMap(({ faults }) => faults),
      [],
    );
    return results.at(-1)?.rows;
  };
  assert.deepEqual(await resultOf('wipe 1, list 4, start all'), ['twoEnsembles']);
  assert.deepEqual(await resultOf('start 2, wipe 1, list 4'), ['listsDiffer']);
});

test('the text of a scenario is read as it was printed', () => {
  const text = '3+1 init dynamic: start all, write, kill 1, clone 1 2 !4';
  assert.equal(formatScenario(parseScenario(text)), text);
  assert.throws(() => parseScenario('3: reboot 1'), /"reboot": expected one of start, kill/);
});

test('states are the same if they differ only in absolute numbers or in the ids of members', async () => {
  assert.equal(await keyAfter('3: start all'), await keyAfter('3: start all, write'));
  const [first, second] = ['3: start all, kill 1', '3: start all, kill 2'];
  assert.equal(await keyAfter(first), await keyAfter(second));
  assert.notEqual(await keyAfter(first, false), await keyAfter(second, false));
});

test('states differ if another branch has the longer log', async () => {
  const branches = (first: string, second: string): Promise<string> =>
    keyAfter(`3: start all, kill 3, ${first}, kill all, older-epoch 1, start 3, ${second}`);
  assert.notEqual(await branches('write, write', 'write'), await branches('write', 'write, write'));
});
