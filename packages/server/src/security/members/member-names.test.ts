import assert from 'node:assert/strict';
import test from 'node:test';
import type { PeerCertificate } from '@meerkat/security/tls';
import { certificateRefusal, principalRefusal } from './member-names.ts';

const expected = { id: 1, hosts: ['zk1'], memberHosts: ['zk1', 'ZK2'] };

test('the refusal of a server that is in no configuration advises to add it', () => {
  const certificate = { describe: () => 'zk4', hasHost: () => false } as unknown as PeerCertificate;
  for (const allowedNames of [[], ['other']]) {
    const peer = { certificate, address: '10.0.0.4' };
    const unknown = { ...expected, id: 4, hosts: [] };
    const refusal = certificateRefusal(peer, unknown, { verifiesHosts: true, allowedNames });
    assert.match(refusal ?? '', /if server 4 is a new member, this ends when reconfig -add/);
  }
});

test('a principal with the host of any member is admitted', () => {
  for (const name of ['zk/zk1@R', 'zk/zk2@R']) assert.equal(principalRefusal(name, expected), null);
});

test('a principal with another host, or without exactly three parts, is refused', () => {
  const names = [
    'zk/zk3@R',
    'eve@R',
    'eve@zk1',
    'zk1@R',
    'zk/@R',
    'zk/zk1',
    'zk/zk1/x@R',
    'zk\\/zk1@R',
  ];
  for (const name of names) assert.match(principalRefusal(name, expected) ?? name, /has no host/);
});
