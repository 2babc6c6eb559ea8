import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultAuditConfig } from '../configuration/settings/audit-config.ts';
import { RotationPace } from './rotation-pace.ts';

const { fileBytesMax, filesMax } = defaultAuditConfig;
const batchBytes = 256 * 1024;

test('a flood does not fill the rotated files within a minute', () => {
  const pace = new RotationPace(defaultAuditConfig);
  let bytes = 0;
  for (let nowMs = 0; nowMs <= 60_000; nowMs += pace.spend(batchBytes, nowMs)) bytes += batchBytes;
  assert.ok(bytes < fileBytesMax * (filesMax - 1), `${bytes}`);
});

test('100,000 lines per second never wait, also with small files', () => {
  for (const config of [defaultAuditConfig, { fileBytesMax: 1024, filesMax: 2 }]) {
    const pace = new RotationPace(config);
    for (let nowMs = 0; nowMs < 600_000; nowMs += 100)
      assert.equal(pace.spend(10_000 * 250, nowMs), 0);
  }
});
