import assert from 'node:assert/strict';
import { totalmem } from 'node:os';
import { test } from 'node:test';
import { memoryLimit } from '../configuration/values/readers.ts';
import { oldSpaceBytes, ProcessMemory } from './process-memory.ts';

type Files = Record<string, number | string>;

function memoryIn(groups: string, files: Files, configuredBytes: number | null = null) {
  const all: Files = {
    '/proc/self/status': 'VmRSS:\t 9 kB\nRssAnon:\t 2 kB\nRssFile:\t 7 kB\nVmSwap:\t 1 kB',
    '/proc/self/cgroup': groups,
  };
  const read = (path: string) =>
    `${all[path] ?? files[path.replace('/sys/fs/cgroup/', '')] ?? ''}\n`;
  const memory = new ProcessMemory(configuredBytes, read);
  memory.measure();
  return memory;
}

const limitOf = (groups: string, files: Files) => memoryIn(groups, files).limits.memoryBytes;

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
  assert.equal(limitOf('0::/\n', { 'memory.max': 'max', 'memory.high': 100 }), totalmem());
  assert.equal(limitOf('4:memory:/\n', { 'memory/memory.soft_limit_in_bytes': 100 }), totalmem());
  assert.equal(limitOf('', {}), totalmem());
});

test('a changed limit needs no restart', () => {
  const files = { 'memory.max': 100_000 };
  const memory = memoryIn('0::/\n', files);
  files['memory.max'] = 200_000;
  memory.readLimits();
  assert.equal(memory.limits.memoryBytes, 200_000);
});

test('all processes under a limit count as used, but take nothing from the limit', () => {
  for (const [groups, files] of [
    ['0::/a/b\n', { 'a/memory.max': 16_000, 'a/memory.stat': 'anon 5000\nfile 800\nsock 300' }],
    [
      '4:memory:/a/b\n',
      {
        'memory/a/memory.limit_in_bytes': 16_000,
        'memory/a/memory.stat': 'rss 0\nshmem 300\ntotal_rss 5000\ntotal_shmem 300',
      },
    ],
  ] as const) {
    const memory = memoryIn(groups, files);
    assert.deepEqual([memory.usedBytes, memory.limits.memoryBytes], [5300, 16_000]);
    assert.deepEqual(memory.free(), { sharedBytes: 15_000 - 5300, aloneBytes: 15_000 - 2048 });
    assert.equal(memoryIn(groups, files, 50_000).usedBytes, 2048, 'under memoryLimit');
  }
});

test('memoryLimit sets another limit, or none', () => {
  const limitsOf = (text: string) =>
    new ProcessMemory(memoryLimit.read(text, assert.fail) ?? null).limits;
  for (const text of ['1536M', '1536m', '1536Mi', '1.5G', '1.5 GiB', '1.5GB']) {
    assert.equal(limitsOf(text).memoryBytes, 1536 * 2 ** 20, text);
  }
  assert.deepEqual(limitsOf('auto'), new ProcessMemory(null).limits);
  assert.deepEqual(limitsOf('OFF'), { memoryBytes: Infinity, heapBytes: Infinity });
  for (const text of ['', '0', '512', '4M', '-1G', '80%']) {
    assert.throws(() => limitsOf(text), /at least 128M/, text);
  }
});

test('the limit of the heap leaves out the space for new objects', () => {
  const megabytes = (limit: number, options: string) =>
    oldSpaceBytes(limit * 2 ** 20, options) / 2 ** 20;
  assert.equal(megabytes(256, '--max-old-space-size=64'), 64);
  assert.equal(megabytes(292, '--max-old-space-size=64 --max_old_space_size=100'), 100);
  assert.equal(megabytes(4288, ''), 4096);
  assert.equal(megabytes(260, '--max-old-space-size=0'), 195);
});
