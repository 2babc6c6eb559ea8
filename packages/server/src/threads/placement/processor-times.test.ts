import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import test from 'node:test';
import { readProcessorTimes, usableCoreCount } from './processor-times.ts';

const timesOf = (files: Record<string, string>) => readProcessorTimes((path) => files[path] ?? '');

test('the idle time is that of the allowed cores, including their waits for disks', () => {
  const { idleMs } = timesOf({
    '/proc/self/status': 'Name:\tnode\nCpus_allowed:\t1,00000002\nCpus_allowed_list:\t1,32\n',
    '/proc/stat': 'cpu  9 9 9 9 9 9\ncpu0 9 9 9 9 9 9\ncpu1 9 9 9 100 20 9\ncpu32 9 9 9 3 0 9\n',
  });
  assert.equal(idleMs, 1230);
});

test('the quota is the lowest of a control group and its ancestors', () => {
  const { quotaCores } = timesOf({
    '/proc/self/cgroup': '0::/a/b/c\n',
    '/sys/fs/cgroup/a/cpu.max': '150000 100000\n',
    '/sys/fs/cgroup/a/b/cpu.max': '400000 100000\n',
    '/sys/fs/cgroup/a/b/c/cpu.max': 'max 100000\n',
  });
  assert.equal(quotaCores, 1.5);
});

test('a container with control groups of version 1 has its quota at their root', () => {
  const { quotaCores } = timesOf({
    '/proc/self/cgroup': '5:cpuset:/other\n4:cpu,cpuacct:/docker/1f\n0::/\n',
    '/sys/fs/cgroup/cpu/cpu.cfs_quota_us': '200000\n',
    '/sys/fs/cgroup/cpu/cpu.cfs_period_us': '100000\n',
  });
  assert.equal(quotaCores, 2);
});

test('a system without these files has an idle time and no quota', () => {
  const { idleMs, quotaCores } = timesOf({});
  assert.deepEqual([Number.isFinite(idleMs), quotaCores], [true, Number.POSITIVE_INFINITY]);
});

test('the usable cores are the allowed ones that exist, within the quota', () => {
  const countWith = (quota: string): number => {
    const files: Record<string, string> = {
      '/proc/self/status': 'Cpus_allowed:\tfffffffe\n',
      '/proc/stat': Array.from({ length: 8 }, (_, core) => `cpu${core} 9 9 9 9 9\n`).join(''),
      '/proc/self/cgroup': '0::/\n',
      '/sys/fs/cgroup/cpu.max': `${quota} 100000\n`,
    };
    return usableCoreCount((path) => files[path] ?? '');
  };
  assert.deepEqual(['50000', '250000', '1600000', 'max'].map(countWith), [1, 2, 7, 7]);
  assert.equal(
    usableCoreCount(() => ''),
    availableParallelism(),
  );
});
