import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SessionTable } from './session-table.ts';

function idsOf(serverId: number, clockMs: number, count: number): string[] {
  const table = new SessionTable(2000);
  table.startIds(serverId, clockMs);
  return Array.from({ length: count }, () => {
    const { idHi, idLo } = table.create(10_000, 0);
    return (BigInt(idHi >>> 0) * 2n ** 32n + BigInt(idLo >>> 0)).toString(16).padStart(16, '0');
  });
}

/** `SessionTrackerImpl.initializeNextSessionId`, in 64-bit integers. */
function firstOf(serverId: number, clockMs: number): string {
  const clock = (BigInt.asUintN(64, BigInt(clockMs) << 24n) >> 8n) & 0xffffffffffffffn;
  return (BigInt.asUintN(64, BigInt(serverId) << 56n) | clock).toString(16).padStart(16, '0');
}

test('the first id has the server id and the low 40 bits of the clock, and later ids increase', () => {
  for (const serverId of [0, 1, 5, 127, 128, 254, 255]) {
    for (const clockMs of [0, 1, 65_535, 65_536, 1_699_999_999_999, 2 ** 40 - 1, 2 ** 40 + 5]) {
      const first = firstOf(serverId, clockMs);
      if (/^(0+|80+)$/.test(first)) continue;
      const second = (BigInt(`0x${first}`) + 1n).toString(16).padStart(16, '0');
      assert.deepEqual(idsOf(serverId, clockMs, 2), [first, second]);
    }
  }
});

test('servers whose ids end with the same byte create different ids at the same time', () => {
  const ids = [1, 257, 513, 65_537, 2 ** 32 + 1].flatMap((id) => idsOf(id, 1_699_999_999_999, 1));
  assert.equal(new Set(ids).size, 5);
  assert.ok(ids.every((id) => id.startsWith('01')));
});

test('the id that marks containers is never used', () => {
  assert.deepEqual(idsOf(128, 0, 1), ['8000000000000001']);
});

test('ids carry over from the low half to the high half', () => {
  const table = new SessionTable(2000);
  table.startIds(1, 65_535);
  for (let i = 0; i < 65_536; i++) table.create(10_000, 0);
  const { idHi, idLo } = table.create(10_000, 0);
  assert.deepEqual([idHi, idLo], [0x01000001, 0]);
});

test('an id from a log or snapshot is not used again', () => {
  const table = new SessionTable(2000);
  table.startIds(1, 1000);
  table.restore(0x01000000, 1000 << 16, 5000);
  table.restore(0x01000000, (1000 << 16) + 1, 5000);
  assert.equal(table.create(10_000, 0).idLo, (1000 << 16) + 2);
  assert.equal(table.count, 3);
});
