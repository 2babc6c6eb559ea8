import assert from 'node:assert/strict';
import { test } from 'node:test';
import { classifyTail, defaultLimits, fileHeaderBytes } from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';
import { LogDirectory, type Write } from '../testing/log-directory.ts';
import { readRecords } from './read-records.ts';
import { resolvePoint } from './resolve-point.ts';

const latest = { kind: 'latest' } as const;
const megabyte = 1024 * 1024;

/** A preallocated log of equally long records, whose zxids begin at 1. */
function preallocatedLog(count: number, dataBytes: number, fileBytes = megabyte) {
  const directory = new LogDirectory();
  const data = 'x'.repeat(dataBytes);
  const path = directory.addLog(
    Array.from({ length: count }, (_, i): Write => [i + 1, '/a', data]),
  );
  const recordBytes = (directory.sizeBytes(path) - fileHeaderBytes) / count;
  const bytes = new Uint8Array(fileBytes);
  bytes.set(directory.bytesOf(path));
  directory.files.set(path, bytes);
  const offsetOf = (zxid: number) => fileHeaderBytes + (zxid - 1) * recordBytes;
  /** Removes a sector in the middle of a record, and checks that a server would cut it off. */
  const tear = (zxid: number) => {
    const start = Math.ceil(offsetOf(zxid) / 512 + 1) * 512;
    bytes.fill(0, start, start + 512);
    const tail = classifyTail(
      directory,
      path,
      offsetOf(zxid),
      true,
      defaultLimits.logGroupBytesMax,
    );
    assert.equal(tail.kind, 'torn');
  };
  return { directory, source: directory.source, bytes, offsetOf, tear };
}

test('a last record that lacks a sector after a crash ends the newest log, and is reported', async () => {
  const { source, tear } = preallocatedLog(3, 2000);
  assert.equal((await resolvePoint(source, latest)).tornLogPath, null);
  tear(3);
  const { zxid, tornLogPath } = await resolvePoint(source, latest);
  assert.deepEqual([zxid, tornLogPath], [2, (await source.logs())[0]?.path]);
});

test('a last record that lacks a sector is damage in an older log', async () => {
  const { directory, source, tear } = preallocatedLog(3, 2000);
  tear(3);
  directory.addLog([[0x100000001, '/a']]);
  const point = { kind: 'zxid', zxid: asZxid(3) } as const;
  await assert.rejects(resolvePoint(source, point), /the checksum is wrong/);
});

test('a changed byte in the last record of the newest log is damage', async () => {
  const { source, bytes, offsetOf } = preallocatedLog(3, 2000);
  bytes[offsetOf(3) + 1000] = 1;
  await assert.rejects(resolvePoint(source, latest), /the checksum is wrong/);
});

test('a missing sector before complete records is refused, with the zxid that can be read', async () => {
  const { source, tear } = preallocatedLog(5, 2000);
  tear(3);
  await assert.rejects(resolvePoint(source, latest), /damaged after 0x2, and has later/);
  assert.equal((await resolvePoint(source, { kind: 'zxid', zxid: asZxid(2) })).zxid, 2);
});

for (const [place, shift] of [
  ['at the start of', 0],
  ['within', 100],
] as const) {
  test(`12 MB of zeros that begin ${place} a record are not the end of a log`, async () => {
    const { source, bytes, offsetOf } = preallocatedLog(150, 100_000, 20 * megabyte);
    bytes.fill(0, offsetOf(3) + shift, offsetOf(3) + 12 * megabyte);
    await assert.rejects(resolvePoint(source, latest), /damaged after 0x2, and has later/);
  });
}

test('only a small part of the zeros of a preallocated log is read', async (t) => {
  const { directory, source } = preallocatedLog(3, 10, 64 * megabyte);
  const { mock } = t.mock.method(directory, 'readRange');
  assert.equal((await resolvePoint(source, latest)).zxid, 3);
  const readBytes = mock.calls.reduce((sum, { result }) => sum + (result?.length ?? 0), 0);
  assert.ok(readBytes < 9 * megabyte, `${readBytes} bytes`);
});

test('the end of a log is not examined if the next log continues it directly', async (t) => {
  const { directory, source } = preallocatedLog(3, 10);
  directory.addLog([[4, '/a']]);
  const { mock } = t.mock.method(directory, 'readRange');
  await readRecords(source, { afterZxid: asZxid(0), throughZxid: asZxid(4) }, () => {});
  assert.equal(mock.callCount(), 0);
});
