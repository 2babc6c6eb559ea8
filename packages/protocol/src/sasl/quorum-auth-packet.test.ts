import assert from 'node:assert/strict';
import test from 'node:test';
import {
  decodeQuorumAuthHeader,
  encodeQuorumAuth,
  QuorumAuthStatus,
} from './quorum-auth-packet.ts';

const magic = '5f2435013501edcc';

test('packets have the bytes that a Java member sends', () => {
  const recorded = [
    [QuorumAuthStatus.inProgress, '0000000000000000', ''],
    [QuorumAuthStatus.error, 'ffffffff00000000', ''],
    [QuorumAuthStatus.success, '0000000100000028', 'rspauth=dd18e5a3c26ef16f4d4bdb10842a15a6'],
  ] as const;
  for (const [status, header, token] of recorded) {
    const bytes = Buffer.concat([Buffer.from(magic + header, 'hex'), Buffer.from(token)]);
    assert.deepEqual(Buffer.from(encodeQuorumAuth(status, Buffer.from(token))), bytes);
    assert.deepEqual(decodeQuorumAuthHeader(bytes), { status, tokenBytes: token.length });
  }
});

test('a null token is read as an empty one', () => {
  const bytes = encodeQuorumAuth(QuorumAuthStatus.success, null);
  assert.equal(decodeQuorumAuthHeader(bytes)?.tokenBytes, 0);
});

test('a header that is short, or has a wrong magic, status or length, is refused', () => {
  const headers = [
    magic,
    '5f'.padEnd(32, '0'),
    `${magic}0000000200000000`,
    `${magic}00000000fffffffe`,
  ];
  for (const hex of headers) assert.equal(decodeQuorumAuthHeader(Buffer.from(hex, 'hex')), null);
});
