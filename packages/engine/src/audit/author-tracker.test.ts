import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid, OpCode } from '@meerkat/protocol';
import { AuthorTracker } from './author-tracker.ts';

type Write = readonly [zxid: number, session: number, users: string, type?: OpCode];

/** Returns the zxids that are reported. Each letter of `users` is an identity. */
function reported(...writes: Write[]): number[] {
  const zxids: number[] = [];
  const tracker = new AuthorTracker({ onAuthor: (_author, zxid) => zxids.push(zxid) });
  for (const [zxid, sessionLo, users, type = OpCode.setData] of writes) {
    const authIds = users.split('').map((id) => ({ scheme: 'sasl', id }));
    tracker.onPrepared({ sessionHi: 1, sessionLo, authIds, type }, asZxid(zxid));
  }
  return zxids;
}

test('sessions that write in turn are reported once each', () => {
  assert.deepEqual(reported([1, 1, 'a'], [2, 2, 'a'], [3, 1, 'a'], [4, 1, 'a']), [1, 2]);
});

test('a session is reported again whenever its identities change', () => {
  assert.deepEqual(reported([1, 1, 'a'], [2, 1, 'ab'], [3, 1, 'a'], [4, 1, 'b']), [1, 2, 3, 4]);
});

test('a session is reported again in each span and in each epoch', () => {
  const writes = [1, 0x1ffff, 0x20000, 0x20001, 2 ** 32 + 1].map((zxid): Write => [zxid, 1, 'a']);
  assert.deepEqual(reported(...writes), [1, 0x20000, 2 ** 32 + 1]);
});

test('new sessions and writes of the server have no author', () => {
  assert.deepEqual(reported([1, 1, 'a', OpCode.createSession], [2, 0, ''], [3, 1, 'a']), [3]);
});
