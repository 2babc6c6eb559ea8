import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { ZooKeeper } from '@meerkat/client';
import { friendlyScript } from '../../../../testing/friendly-script.ts';

type Change = (other: ZooKeeper) => Promise<unknown>;

/** Edits `/a`. Each use of the terminal takes a step: an editor or an answer, after a change. */
async function edit(t: TestContext, original: string, ...steps: [string, Change?][]) {
  const next = async (): Promise<string> => {
    const [text, change] = steps.shift() ?? assert.fail('the terminal is used once more');
    await change?.(other);
    return text;
  };
  const { run, other } = await friendlyScript(
    t,
    { '/a': original },
    {
      ask: next,
      async lend(program) {
        const { VISUAL } = process.env;
        process.env.VISUAL = await next();
        try {
          return await program();
        } finally {
          if (VISUAL === undefined) delete process.env.VISUAL;
          else process.env.VISUAL = VISUAL;
        }
      },
    },
  );
  const output = await run('edit /a');
  assert.deepEqual(steps, []);
  const file = /Your text is in (.*)/.exec(output)?.[1];
  const kept = file && readFileSync(file, 'utf8');
  if (file !== undefined) rmSync(dirname(file), { recursive: true });
  return { output, kept, data: (await run('get /a')).slice(0, -1) };
}

const writeMine = 'echo mine>';
const setTo =
  (data: string): Change =>
  (other) =>
    other.setData('/a', data);

test('edit saves the text without the line feed of the editor, if it has changed', async (t) => {
  assert.deepEqual(await edit(t, 'old', [writeMine]), {
    output: 'Saved /a as version 1.\n',
    kept: undefined,
    data: 'mine',
  });
  assert.equal((await edit(t, 'mine', [writeMine, setTo('theirs')])).data, 'theirs');
});

test('a conflict shows both changes, and cancelling keeps both texts', async (t) => {
  const { output, ...texts } = await edit(t, 'old', [writeMine, setTo('theirs')], ['']);
  assert.match(
    output,
    /version 1; you edited version 0.*\nTheir change:\n-old\n\+theirs\nYour change:\n-old\n\+mine\n/,
  );
  assert.deepEqual(texts, { kept: 'mine\n', data: 'theirs' });
});

test('saving anyway replaces only the version that was shown', async (t) => {
  const { output, data } = await edit(
    t,
    'old',
    [writeMine, setTo('second')],
    ['s', setTo('third')],
    ['s'],
  );
  assert.match(output, /\+third/);
  assert.equal(data, 'mine');
});

test('a znode that was created again with the same version is a conflict', async (t) => {
  const replace: Change = (other) => other.delete('/a').then(() => other.create('/a', 'theirs'));
  assert.equal((await edit(t, 'old', [writeMine, replace], [''])).data, 'theirs');
});

test('the text is kept when the znode is gone or the editor fails', async (t) => {
  assert.equal((await edit(t, 'old', [writeMine, (other) => other.delete('/a')])).kept, 'mine\n');
  const { kept, data } = await edit(t, 'old', ['(echo mine; exit 1)>']);
  assert.deepEqual([kept, data], ['mine\n', 'old']);
});

test('broken JSON can be edited again, and binary data is refused', async (t) => {
  assert.equal((await edit(t, '[1]', [writeMine], ['e'], ['echo {}>'])).data, '{}');
  assert.match((await edit(t, '\x00')).output, /binary data/);
});
