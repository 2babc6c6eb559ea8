import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DerValue } from '../x509/der.ts';
import { readKeyStore } from './read-store.ts';

function storeOf(name: string): Buffer {
  return readFileSync(new URL(`../../../src/tls/stores/testdata/${name}`, import.meta.url));
}

for (const [name, type] of Object.entries({
  'rsa.jks': 'rsa',
  'rsassa-pss.jks': 'rsa-pss',
  'ed25519.jks': 'ed25519',
  'with-secret.p12': 'ec',
})) {
  test(`keytool's store ${name} gives its key, but only for its password`, async () => {
    const { key, chain } = await readKeyStore(storeOf(name), 'password');
    assert.deepEqual(
      [createPrivateKey(key).asymmetricKeyType, chain[0].subject],
      [type, 'CN=server'],
    );
    for (const wrong of ['other', ''])
      await assert.rejects(readKeyStore(storeOf(name), wrong), {
        message: 'the password is wrong',
      });
  });
}

test('a PKCS#12 store may have an indefinite length', async () => {
  const { content } = new DerValue(storeOf('with-secret.p12'));
  const store = Buffer.concat([Buffer.of(0x30, 0x80), content, Buffer.of(0, 0)]);
  assert.equal((await readKeyStore(store, 'password')).chain[0].subject, 'CN=server');
});

test('a PKCS#12 store may ask for only so many iterations', async () => {
  const store = storeOf('with-secret.p12');
  const [version, content, mac] = [...new DerValue(store)] as [DerValue, DerValue, DerValue];
  const hex = [version, content].map(({ bytes }) => bytes.toString('hex')).join('');
  const salted = Buffer.concat([mac.child(0).bytes, mac.child(1).bytes]).toString('hex');
  const changed = Buffer.from(`3080${hex}3080${salted}02047fffffff00000000`, 'hex');
  await assert.rejects(readKeyStore(changed, 'password'), /more than 5000000 iterations/);
});

test('a store with a secret key is refused if it was changed', async () => {
  const store = storeOf('with-secret.p12');
  store.write('\0S', store.indexOf(Buffer.from('secret', 'utf16le').swap16()));
  await assert.rejects(readKeyStore(store, 'password'), { message: 'the password is wrong' });
});
