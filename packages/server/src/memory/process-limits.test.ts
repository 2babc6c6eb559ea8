import assert from 'node:assert/strict';
import { test } from 'node:test';
import { groupLimit, oldSpaceBytes, processLimits } from '../base/process-limits.ts';
import { memoryLimit } from '../configuration/values/readers.ts';

test('the limit of the heap leaves out the space for new objects', () => {
  const megabytes = (limit: number, options: string) =>
    oldSpaceBytes(limit * 2 ** 20, options) / 2 ** 20;
  assert.equal(megabytes(256, '--max-old-space-size=64'), 64);
  assert.equal(megabytes(292, '--max-old-space-size=64 --max_old_space_size=100'), 100);
  assert.equal(megabytes(4288, ''), 4096);
  assert.equal(megabytes(260, '--max-old-space-size=0'), 195);
});

function limitOf(groups: string, files: Record<string, number | string>): number {
  return groupLimit((path) =>
    path === '/proc/self/cgroup' ? groups : `${files[path.replace('/sys/fs/cgroup/', '')] ?? ''}\n`,
  ).leftBytes;
}

test('the lowest hard limit up to the root counts, in both versions of cgroups', () => {
  const version2 = { 'a/memory.max': 500, 'a/b/memory.max': 900, 'a/b/c/memory.max': 'max' };
  assert.equal(limitOf('0::/a/b/c\n', version2), 500);
  assert.equal(limitOf('0::/\n', { 'memory.max': 300 }), 300);
  const version1 = {
    'memory/a/memory.limit_in_bytes': 500,
    'memory/a/b/memory.limit_in_bytes': 9e18,
  };
  assert.equal(limitOf('5:cpu:/other\n4:memory:/a/b\n0::/\n', version1), 500);
  const container = { 'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 700' };
  assert.equal(limitOf('4:memory:/ecs/task/1f\n', container), 700);
});

test('soft limits and missing files are no limit', () => {
  assert.equal(limitOf('0::/\n', { 'memory.max': 'max', 'memory.high': 100 }), Infinity);
  assert.equal(limitOf('4:memory:/\n', { 'memory/memory.soft_limit_in_bytes': 100 }), Infinity);
  assert.equal(limitOf('', {}), Infinity);
});

test('memoryLimit sets another limit, or none', () => {
  const limitsOf = (text: string) => processLimits(memoryLimit.read(text, assert.fail));
  for (const text of ['1536M', '1536m', '1536Mi', '1.5G', '1.5 GiB', '1.5GB']) {
    assert.equal(limitsOf(text).memoryBytes, 1536 * 2 ** 20, text);
  }
  assert.deepEqual(limitsOf('auto'), processLimits());
  assert.deepEqual(limitsOf('OFF'), { memoryBytes: Infinity, heapBytes: Infinity });
  for (const text of ['', '0', '512', '4M', '-1G', '80%']) {
    assert.throws(() => limitsOf(text), /at least 128M/, text);
  }
});

test('other services reduce the limit of a slice, but their leak does not take all of it', () => {
  for (const [groups, slice, limit, line] of [
    ['0::/a/b\n', 'a', 'max', 'anon'],
    ['4:memory:/a/b\n', 'memory/a', 'limit_in_bytes', 'total_rss'],
  ] as const) {
    const beside = (othersBytes: number) =>
      limitOf(groups, {
        [`${slice}/memory.${limit}`]: 3200,
        [`${slice}/memory.stat`]: `${line} ${200 + othersBytes}`,
        [`${slice}/b/memory.stat`]: `${line} 200`,
      });
    assert.deepEqual([-90, 0, 20, 800, 3000].map(beside), [3200, 3200, 3200, 2400, 1600]);
  }
});
