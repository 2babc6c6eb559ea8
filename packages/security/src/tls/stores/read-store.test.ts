import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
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

test('a store with a secret key is refused if it was changed', async () => {
  const store = storeOf('with-secret.p12');
  store.write('\0S', store.indexOf(Buffer.from('secret', 'utf16le').swap16()));
  await assert.rejects(readKeyStore(store, 'password'), { message: 'the password is wrong' });
});
