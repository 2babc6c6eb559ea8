import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matchesHost } from './host-pattern.ts';

test('a name matches whatever its case, and a star stands for a part of one label', () => {
  for (const [pattern, host] of [
    ['ZK.example', 'zk.Example.'],
    ['*.zk-headless', 'zk-0.zk-headless'],
    ['zk-*.example', 'zk-12.example'],
    ['*-a.example', 'zk-a.example'],
    ['zk.*.example', 'zk.east.example'],
    ['my_host', 'my_host'],
  ] as const)
    assert.ok(matchesHost(pattern, host), `${pattern} for ${host}`);
});

test('a star covers no dot and no missing label, and odd names match nothing', () => {
  for (const [pattern, host] of [
    ['*.example', 'a.b.example'],
    ['*.example', 'example'],
    ['*.example', '.example'],
    ['*.example', '*.example'],
    ['*', 'a.example'],
    ['ab*ba.example', 'aba.example'],
    ['*.*.*', 'zk.prod.example'],
    ['a**.example', 'ab.example'],
    ['zk.example\0.other.example', 'zk.example'],
    ['z\u212a.example', 'zk.example'],
    ['', ''],
  ] as const)
    assert.ok(!matchesHost(pattern, host), `${pattern} for ${host}`);
});
