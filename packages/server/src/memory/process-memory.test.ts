import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessMemory } from './process-memory.ts';

function service(configuredBytes: number | null) {
  const files: Record<string, string> = {
    '/proc/self/status': 'VmRSS:\t 9 kB\nRssAnon:\t 2 kB\nRssFile:\t 7 kB\nVmSwap:\t 1 kB\n',
    '/proc/self/cgroup': '0::/a/b\n',
    '/sys/fs/cgroup/a/memory.max': '100000\n',
    '/sys/fs/cgroup/a/b/memory.stat': 'anon 5000\nfile 80000\nsock 300\nactive_anon 4000\n',
  };
  return { files, memory: new ProcessMemory(configuredBytes, (path) => files[path] ?? '') };
}

test('the processes and sockets of a cgroup count against its limit, but no cached files', () => {
  assert.equal(service(null).memory.measure(), 5300);
});

test('only the process counts against memoryLimit', () => {
  assert.equal(service(50_000).memory.measure(), 3072);
});

test('a changed limit needs no restart', () => {
  const { files, memory } = service(null);
  files['/sys/fs/cgroup/a/memory.max'] = '200000\n';
  memory.readLimits();
  assert.equal(memory.limits.memoryBytes, 200_000);
});
