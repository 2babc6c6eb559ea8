import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BadVersionError } from './base/errors.ts';
import type { StatFields } from './base/stat.ts';
import { NodeCache } from './recipes/caches/node-cache.ts';
import { serverAndClient } from './testing/memory-server.ts';

test('Stats are equal only if their fields are', async () => {
  const [, zk] = await serverAndClient();
  const { stat } = await zk.createWithStat('/a');
  assert.deepEqual(await zk.exists('/a'), stat);
  assert.deepEqual(stat.copy(), stat);
  assert.notDeepEqual(await zk.setData('/a', 'changed'), stat);
});

test('a write with the version of a spread or cloned Stat is conditional', async () => {
  const [, zk] = await serverAndClient();
  const stat: StatFields = (await zk.createWithStat('/a')).stat;
  await zk.setData('/a', 'changed');
  for (const { version } of [{ ...stat }, structuredClone(stat)]) {
    await assert.rejects(zk.setData('/a', 'stale', { version }), BadVersionError);
  }
});

test('a spread or cloned result of a read has its text, and its JSON does not', async () => {
  const [, zk] = await serverAndClient();
  await zk.create('/a', 'hello');
  const [part] = await zk.multiRead([{ op: 'getData', path: '/a' }]);
  const { current } = await NodeCache.start(zk, '/a');
  assert.ok(part?.op === 'getData' && current !== null);
  for (const result of [await zk.getData('/a'), part, current]) {
    for (const { text, stat } of [{ ...result }, structuredClone(result)]) {
      assert.deepEqual([text, stat.dataLength], ['hello', 5]);
    }
    assert.match(JSON.stringify(result), /^\{"data":\{.*\},"stat":\{"czxid":"0x/);
    assert.doesNotMatch(JSON.stringify(result), /hello/);
  }
});
