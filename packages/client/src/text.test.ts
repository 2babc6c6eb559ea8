import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeCache } from './recipes/caches/node-cache.ts';
import { MemoryServer } from './testing/memory-server.ts';

for (const [name, value, text] of [
  ['a string is that string', '\uFEFFgrüße, 你好', '\uFEFFgrüße, 你好'],
  ['null is empty', null, ''],
  ['malformed bytes has replacement characters', Uint8Array.of(0x61, 0xff), 'a\uFFFD'],
] as const) {
  test(`the text of ${name}, in reads and in caches`, async () => {
    const zk = await new MemoryServer().client();
    await zk.create('/a', value);
    assert.equal((await zk.getData('/a')).text, text);
    const cache = await NodeCache.start(zk, '/a');
    assert.equal(cache.current?.text, text);
    await cache.close();
  });
}
