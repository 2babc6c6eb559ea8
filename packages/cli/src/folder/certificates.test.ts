import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { createSecureContext } from 'node:tls';
import { createAuthority, issueCertificate } from './certificates.ts';
import { encodePkcs12 } from './pkcs12.ts';

const expires = new Date('2060-01-02T03:04:05.678Z');
const authority = await createAuthority('Authority', expires);
const addresses = ['10.0.0.1', '::1', 'fd00::', '1:2:3:4:5:6:7:8', '::ffff:10.0.0.2'];
const credential = await issueCertificate(authority, {
  commonName: 'alice',
  hosts: ['zk1.example', ...addresses],
  usages: ['clientAuth'],
  expires,
});

test('a certificate has the requested content and the signature of its authority', () => {
  const issuer = new X509Certificate(authority.cert);
  const certificate = new X509Certificate(credential.cert);
  assert.ok(certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey));
  assert.deepEqual([issuer.ca, certificate.ca], [true, false]);
  assert.equal(certificate.subject, 'CN=alice');
  assert.equal(certificate.validTo, 'Jan  2 03:04:05 2060 GMT');
  assert.deepEqual(certificate.keyUsage, ['1.3.6.1.5.5.7.3.2']);
  assert.equal(certificate.checkHost('zk1.example'), 'zk1.example');
  for (const address of addresses) assert.equal(certificate.checkIP(address), address);
});

test('a PKCS#12 store opens only with its password', async () => {
  const pfx = Buffer.from(await encodePkcs12(credential, 'alice', 'right'));
  createSecureContext({ pfx, passphrase: 'right' });
  assert.throws(() => createSecureContext({ pfx, passphrase: 'wrong' }), /mac verify failure/);
});
