import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatChangeId } from '@meerkat/protocol';
import { changeIdOf, isFold } from './fold.ts';
import { foldChanges, type RowFilter } from './fold-changes.ts';
import type { Revision } from './revisions.ts';

/**
 * Folds revisions of the form `session type path [seconds]`, which are given oldest first. Each is
 * a transaction, unless it begins with `+`. `A#3` is session A with the tag of the change from 3
 * on.
 */
async function rowsOf(lines: string[], filter?: RowFilter<Revision>): Promise<string[]> {
  let zxid = 0;
  const revisions = lines.map((line) => {
    const [author = '', type, path, seconds = 0] = line.replace(/^\+/, '').split(' ');
    const [session, first, kind = 'undo'] = author.split('#');
    if (!line.startsWith('+')) zxid++;
    const tag = first && { firstZxid: Number(first), kind, message: '' };
    const transaction = { zxid, timeMs: 1000 * Number(seconds), session, tag };
    return { transaction, change: { type, path } } as Revision;
  });
  async function* newestFirst() {
    yield* revisions.toReversed();
  }
  const rows = await Array.fromAsync(foldChanges(newestFirst(), filter));
  return rows.map((row) => {
    if (!isFold(row)) return 'change' in row ? `${row.change.type} ${row.change.path}` : 'gap';
    const effects = row.effects.map(
      ({ type, path, withRoot, count }) => `${type} ${count} ${withRoot ? 'at' : 'below'} ${path}`,
    );
    return `${effects.join(', ')}: ${formatChangeId(changeIdOf(row))}`;
  });
}

const times = (count: number, lineOf: (n: number) => string | string[]) =>
  Array.from({ length: count }, (_, n) => lineOf(n)).flat();

test('a recursive delete is one row, also while other clients write', async () => {
  const lines = ['A delete /a/b/c', 'B set /a/d', 'A delete /a/b', 'B delete /a/d', 'A delete /a'];
  assert.deepEqual(await rowsOf(lines), [
    'delete 3 at /a: 0x1..0x5@A',
    'delete 1 at /a/d: 0x4',
    'set /a/d',
  ]);
});

test('no number of writes by other clients divides a row', async () => {
  for (const author of ['A', 'A#1']) {
    const others = times(5000, () => 'B set /a/beat');
    const rows = await rowsOf([`${author} delete /a/x`, ...others, `${author} delete /a`]);
    assert.deepEqual([rows.length, rows[0]], [5001, 'delete 2 at /a: 0x1..0x138a@A']);
  }
});

test('deletions before a pause or before other work are a row of their own', async () => {
  assert.deepEqual(await rowsOf(['A delete /a/b', 'A delete /a 3']), [
    'delete 1 at /a: 0x2',
    'delete 1 at /a/b: 0x1',
  ]);
  assert.equal((await rowsOf(['A delete /a/b', 'A set /a', 'A delete /a'])).length, 3);
  assert.equal((await rowsOf(['A delete /a', 'B create /a', 'A delete /a'])).length, 3);
  assert.equal((await rowsOf(['A delete /a/b', 'A set /elsewhere', 'A delete /a'])).length, 2);
});

test('many deletions below a znode that stays are one row, and a few keep their names', async () => {
  const deletions = (count: number, pathOf: (n: number) => string) =>
    rowsOf(times(count, (n) => `A delete ${pathOf(n)} ${n}`));
  assert.deepEqual(await deletions(50, (n) => `/a/b/${n}`), ['delete 50 below /a/b: 0x1..0x32@A']);
  assert.deepEqual(await deletions(50, (n) => `/a/${n}/c`), ['delete 50 below /a: 0x1..0x32@A']);
  assert.deepEqual(await deletions(50, (n) => `/${n}`), ['delete 50 below /: 0x1..0x32@A']);
  assert.equal((await deletions(50, (n) => `/${n}/c`)).length, 50);
  assert.equal((await deletions(5, (n) => `/a/${n}`)).length, 5);
});

test('a recursive delete that has stopped in its second branch is one row', async () => {
  const first = [...times(10, (n) => `A delete /a/x/${n}`), 'A delete /a/x'];
  const rows = await rowsOf([...first, ...times(7, (n) => `A delete /a/y/${n}`)]);
  assert.deepEqual(rows, ['delete 18 below /a: 0x1..0x12@A']);
});

test('the deletions of a lock or a queue are not folded', async () => {
  for (const creator of ['A', 'B']) {
    const lines = times(20, (n) => [`${creator} create /q/${n}`, `A delete /q/${n}`]);
    assert.equal((await rowsOf(lines)).length, 40);
  }
});

test('a row of deletions never spans another write of its session in its subtree', async () => {
  const lines = times(20, (n) => [`A delete /q/${n}`, 'A set /q/state']);
  assert.equal((await rowsOf(lines)).length, 40);
});

test('a tagged change is one row across pauses and sessions, without the writes around it', async () => {
  const lines = [
    'A delete /a/revoked',
    'A#2 create /a/x',
    'A setAcl /a/x 100',
    'A#2 create /a/y 200',
    'B set /a/x 300',
    'C#2 delete /a/z 90000',
    'C delete /a/later 90000',
  ];
  assert.deepEqual(await rowsOf(lines), [
    'delete 1 at /a/later: 0x7',
    'setAcl 1 at /a/x, create 2 below /a, delete 1 at /a/z: 0x2..0x6@A,C',
    'set /a/x',
    'delete 1 at /a/revoked: 0x1',
  ]);
});

test('two tagged changes of one session are two rows', async () => {
  const rows = await rowsOf(['A#1 delete /a/x/1', 'A#1 delete /a/x', 'A#3 delete /a']);
  assert.deepEqual(rows, ['delete 1 at /a: 0x3', 'delete 2 at /a/x: 0x1..0x2@A']);
});

test('a row counts neither the raise of a version nor the temporary znodes of a tool', async () => {
  const lines = [
    'A#1 create /a',
    '+A#1 set /a',
    '+A#1 create /a/.meerkat-raise',
    '+A#1 delete /a/.meerkat-raise',
    '+A#1 set /b',
    '+A#1 set /zookeeper/.meerkat-progress-1f',
  ];
  assert.deepEqual(await rowsOf(lines), ['create 1 at /a, set 1 at /b: 0x1']);
});

test('a list that ends in the middle of a change still has the whole change', async () => {
  for (const author of ['A', 'A#2']) {
    const lines = ['B set /old', `${author} delete /a/x`, ...times(9, () => 'B set /b')];
    const endsBefore = (_: Revision, rows: number) => rows >= 3;
    assert.deepEqual(await rowsOf([...lines, `${author} delete /a`], { endsBefore }), [
      'delete 2 at /a: 0x2..0xc@A',
      'set /b',
      'set /b',
    ]);
  }
});

test('a fold is listed whole if one of its revisions is listed', async () => {
  const isListed = ({ change }: Revision) => change.type === 'delete';
  const lines = ['A#1 create /new', '+A#1 delete /old', 'A#2 create /copy', 'B set /new'];
  assert.deepEqual(await rowsOf(lines, { isListed }), ['create 1 at /new, delete 1 at /old: 0x1']);
});

test('only an undo is continued by another session', async () => {
  const lines = ['A#1#delete delete /a/x', 'B#1#delete set /secret', 'A#1#delete delete /a'];
  assert.deepEqual(await rowsOf(lines), ['delete 2 at /a: 0x1..0x3@A', 'set 1 at /secret: 0x2']);
});

test('a row never spans a deletion of its session that is a row of its own', async () => {
  const older = times(5, (n) => `A delete /q/${n}`);
  const rows = await rowsOf([...older, 'B create /q/x', 'A delete /q/x', 'A delete /q/5']);
  assert.equal(rows.length, 8);
});
