import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '@meerkat/protocol';
import { Authors, authorFilesOf } from './authors.ts';

function authorsIn(files: Record<string, readonly string[]>): Authors {
  const read = (name: string) => Promise.resolve(files[name] ? utf8(files[name].join('\n')) : null);
  return new Authors(authorFilesOf(read));
}

function line(zxid: string, user: string, session = '0xa'): string {
  return JSON.stringify({ zxid, session, address: '10.0.0.1', ids: [`digest:${user}`] });
}

test('a transaction has the author that was noted last before it in its span', async () => {
  const authors = authorsIn({
    'authors.0': [line('0x5', 'ann'), line('0x6', 'other', '0xb'), line('0x9', 'bob')],
    'authors.20000': [line('0x20004', 'eve')],
  });
  const found = await Promise.all([4, 8, 0x20001, 0x20004, 9].map((z) => authors.find(z, '0xa')));
  assert.deepEqual(
    found.map((author) => author?.ids[0]),
    [undefined, 'digest:ann', undefined, 'digest:eve', 'digest:bob'],
  );
});

test('the note of a transaction that a crash has lost gives way to later lines', async () => {
  const authors = authorsIn({ 'authors.0': [line('0x9', 'lost'), line('0x8', 'ann')] });
  assert.deepEqual(await authors.find(10, '0xa'), { address: '10.0.0.1', ids: ['digest:ann'] });
});

test('damaged lines are skipped, and control characters in names are replaced', async () => {
  const damaged = [
    'null',
    '\0\0',
    line('0x2', 'torn').slice(0, -3),
    '{"zxid":"0x2","session":"0xa"}',
  ];
  const authors = authorsIn({ 'authors.0': [line('0x1', '\u001b[2J'), ...damaged] });
  assert.deepEqual((await authors.find(3, '0xa'))?.ids, ['digest:\ufffd[2J']);
});

test('the leader of an epoch is known only from a complete file', async () => {
  const authors = authorsIn({ 'leader.1a': ['2', ''], 'leader.1b': [''] });
  assert.equal(await authors.leaderAt(0x1a_0000_0007), 2);
  assert.equal(await authors.leaderAt(0x1b_0000_0007), null);
  assert.equal(await authors.leaderAt(7), null);
});
