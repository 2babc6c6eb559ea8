import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import { SignIns } from './sign-ins.ts';

const signIn = { credential: { scheme: 'digest', auth: new Uint8Array(1) }, ids: [] };

function peer(address: string): Visitor {
  return { address, port: 1, secure: false, ids: [{ scheme: 'ip', id: address }] };
}

test('a token outlasts the sign-ins of another peer, but not its own time', () => {
  let nowMs = 0;
  const signIns = new SignIns(() => nowMs);
  const token = signIns.add(peer('::1'), signIn);
  const [first = ''] = Array.from({ length: adminLimits.signInsMax }, () =>
    signIns.add(peer('::2'), signIn),
  );
  assert.equal(signIns.find(first, peer('::2')), undefined);
  nowMs = adminLimits.signInMs - 1;
  assert.equal(signIns.find(token, peer('::1'))?.credential, signIn.credential);
  nowMs++;
  assert.equal(signIns.find(token, peer('::1')), undefined);
});

test('an address has ten attempts in any minute', () => {
  let nowMs = 0;
  const signIns = new SignIns(() => nowMs);
  for (; nowMs < 10; nowMs++) signIns.countAttempt('::1');
  assert.throws(() => signIns.countAttempt('::1'), { status: 429 });
  signIns.countAttempt('::2');
  nowMs = 60_000;
  signIns.countAttempt('::1');
  assert.throws(() => signIns.countAttempt('::1'), { status: 429 });
});
