import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { clientPortService } from './digest-md5.ts';
import { type DigestCredential, DigestMd5Client } from './digest-md5-client.ts';
import { md5, toHex } from './md5.ts';
import { SaslError } from './steps.ts';

const cnonce = 'f'.repeat(32);
const challenge = 'realm="zk-sasl-md5",nonce="n0",charset=utf-8,algorithm=md5-sess';

const hash = (...parts: readonly (string | Buffer)[]): Buffer => {
  const digest = createHash('md5');
  for (const part of parts) digest.update(part);
  return digest.digest();
};

function started(credential: DigestCredential): DigestMd5Client {
  const client = new DigestMd5Client(clientPortService, credential, cnonce);
  assert.equal(client.step(new Uint8Array(0)).token?.length, 0);
  return client;
}

/** Computes the proof of RFC 2831 with Node's MD5. */
function proof(secret: Buffer, nonce: string, action: string): string {
  const session = hash(secret, `:${nonce}:${cnonce}`).toString('hex');
  const target = hash(`${action}:zookeeper/zk-sasl-md5`).toString('hex');
  return hash(`${session}:${nonce}:00000001:${cnonce}:auth:${target}`).toString('hex');
}

test("md5() matches Node's digest for all lengths around the block size", () => {
  for (let length = 0; length < 200; length++) {
    const bytes = Uint8Array.from({ length }, (_, i) => (i * 7 + length) & 0xff);
    assert.equal(toHex(md5(bytes)), createHash('md5').update(bytes).digest('hex'), `${length}`);
  }
});

test("the response follows RFC 2831, and the server's proof is checked", () => {
  const exchange = started({ username: 'bob', password: 'secret' });
  const answer = Buffer.from(exchange.step(Buffer.from(challenge)).token ?? []).toString();
  const secret = hash('bob:zk-sasl-md5:secret');
  assert.equal(
    answer,
    `charset=utf-8,username="bob",realm="zk-sasl-md5",nonce="n0",nc=00000001,cnonce="${cnonce}",` +
      `digest-uri="zookeeper/zk-sasl-md5",maxbuf=65536,response=${proof(secret, 'n0', 'AUTHENTICATE')},qop=auth`,
  );
  assert.equal(exchange.step(Buffer.from(`rspauth=${proof(secret, 'n0', '')}`)).isComplete, true);
});

test('a server that does not know the password is rejected', () => {
  const exchange = started({ username: 'bob', password: 'secret' });
  exchange.step(Buffer.from(challenge));
  const wrong = proof(hash('bob:zk-sasl-md5:other'), 'n0', '');
  assert.throws(() => exchange.step(Buffer.from(`rspauth=${wrong}`)), SaslError);
});

test('credentials are hashed as Latin-1 if possible, otherwise as UTF-8', () => {
  const exchange = started({ username: 'bé"b', password: '密' });
  const answer = Buffer.from(exchange.step(Buffer.from(challenge)).token ?? []).toString();
  const user = Buffer.from('bé"b', 'latin1');
  const secret = hash(user, ':zk-sasl-md5:', Buffer.from('密', 'utf8'));
  assert.ok(answer.includes('username="bé\\"b"'));
  assert.ok(answer.includes(`response=${proof(secret, 'n0', 'AUTHENTICATE')}`));
});

for (const [name, text] of [
  ['none, from a server without SASL', ''],
  ['one without a nonce', 'algorithm=md5-sess'],
  ['one of another algorithm', 'nonce="n",algorithm=sha'],
  ['one that demands encryption', 'nonce="n",algorithm=md5-sess,qop="auth-conf"'],
  ['one that ends in a quote', 'nonce="n'],
  ['noise', '\u0000\u00ff,,,='],
] as const) {
  test(`an invalid challenge is rejected: ${name}`, () => {
    const exchange = started({ username: 'bob', password: 'secret' });
    assert.throws(() => exchange.step(Buffer.from(text, 'latin1')), SaslError);
  });
}

test('a malicious challenge of quotes and commas is rejected quickly', () => {
  const exchange = started({ username: 'bob', password: 'secret' });
  const noise = `nonce="${'\\"a,='.repeat(100_000)}`;
  assert.throws(() => exchange.step(Buffer.from(noise)), SaslError);
});
