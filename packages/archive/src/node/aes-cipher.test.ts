import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { utf8 } from '@meerkat/protocol';
import { collect } from '../store/chunks.ts';
import { Repository } from '../store/repository.ts';
import { AesCipher } from './aes-cipher.ts';
import { FolderStore } from './folder-store.ts';
import { nodeCodec } from './node-codec.ts';

const cipher = new AesCipher(new Uint8Array(32).fill(1));
const otherCipher = new AesCipher(new Uint8Array(32).fill(2));
const text = utf8('a secret');
const encrypt = () => collect(cipher.encrypt('name', [text]), 1000);
const decrypt = (...chunks: Uint8Array[]) => collect(cipher.decrypt('name', chunks), 1000);

test('an object is decrypted however its bytes are cut into chunks', async () => {
  const bytes = await encrypt();
  assert.notDeepEqual(await encrypt(), bytes);
  for (const at of bytes.keys())
    assert.deepEqual(await decrypt(bytes.slice(0, at), bytes.slice(at)), text);
});

test('a changed, shortened or renamed object is refused', async () => {
  const bytes = await encrypt();
  for (const [at, byte] of bytes.entries()) {
    await assert.rejects(decrypt(bytes.with(at, byte ^ 1)), /changed/);
    await assert.rejects(decrypt(bytes.slice(0, at)), /changed|too short/);
  }
  await assert.rejects(collect(cipher.decrypt('other name', [bytes]), 1000), /changed/);
});

test('an encrypted repository hides its content, and opens only with its key', async (t) => {
  const store = new FolderStore(mkdtempSync(join(tmpdir(), 'meerkat-store-')));
  t.after(() => rmSync(store.address, { recursive: true }));
  const { objects } = await Repository.create(store, nodeCodec(cipher), {
    packing: 'none',
    onlyFrom: null,
  });
  await objects.put('small', text);
  await objects.putStream('large', [text]);
  for (const key of ['small', 'large'])
    assert.ok(!readFileSync(join(store.address, key)).includes('secret'));
  await assert.rejects(Repository.open(store, nodeCodec(null)), /is encrypted\. /);
  await assert.rejects(Repository.open(store, nodeCodec(otherCipher)), /with another key/);
  assert.deepEqual(
    await (await Repository.open(store, nodeCodec(cipher))).objects.get('small'),
    text,
  );
});
