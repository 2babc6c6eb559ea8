import assert from 'node:assert/strict';
import test from 'node:test';
import { openStore } from './open-store.ts';

test('an address with credentials is refused without showing them', async () => {
  for (const start of [
    's3://key:secret',
    's3://key:sec/secret',
    's3://secret',
    'https://a:secret',
  ]) {
    const refusal = /^(?!.*secret).*\/\/\*\*\*@bucket\/zk.* s3:\/\/bucket\/folder/;
    await assert.rejects(openStore(`${start}@bucket/zk`), refusal);
  }
});
