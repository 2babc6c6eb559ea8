import assert from 'node:assert/strict';
import test from 'node:test';
import { serverLimits } from '../base/limits.ts';
import { createLog } from './create-log.ts';
import { prettyLine } from './pretty-line.ts';

test('a JSON line has the level, the time, the message and the fields', () => {
  const lines: string[] = [];
  const log = createLog({ format: 'json', level: 'info', write: (line) => lines.push(line) });
  log.debug('not written');
  log.info('listening', { port: 2181 });
  const { time, ...rest } = JSON.parse(lines.join('')) as { time: number };
  assert.ok(time > 1_700_000_000_000);
  assert.deepEqual(rest, { level: 30, port: 2181, msg: 'listening' });
});

test('a pretty line has time, level, message and fields in this order', () => {
  const at = new Date(2026, 10, 20, 9, 5, 3, 42).getTime();
  const json = JSON.stringify({ level: 40, time: at, a: 'b c', n: 1, msg: 'take care' });
  assert.equal(prettyLine(json), '09:05:03.042 WARN  take care a="b c" n=1\n');
});

test('warnRateLimited() logs the first warning of a kind and counts the others for a minute', () => {
  const lines: string[] = [];
  let nowMs = 0;
  const log = createLog({
    format: 'json',
    level: 'warn',
    write: (line) => lines.push(line),
    monotonicMs: () => nowMs,
  });
  for (let i = 0; i < 1000; i++) log.warnRateLimited('garbage', 'a client sent garbage', { i });
  log.warnRateLimited('other', 'something else');
  nowMs = 60_000;
  log.warnRateLimited('garbage', 'a client sent garbage');
  const messages = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
  assert.deepEqual(
    messages.map(({ msg, i, alsoSinceLast }) => [msg, i, alsoSinceLast]),
    [
      ['a client sent garbage', 0, undefined],
      ['something else', undefined, undefined],
      ['a client sent garbage', undefined, 999],
    ],
  );
});

test('warnRateLimited() lets no address hide another, and limits the lines of many addresses', () => {
  const lines: { address: string; alsoSinceLast?: number }[] = [];
  let nowMs = 0;
  const write = (line: string): number => lines.push(JSON.parse(line) as (typeof lines)[0]);
  const log = createLog({ format: 'json', level: 'warn', write, monotonicMs: () => nowMs });
  const warn = (address: string): void => log.warnRateLimited('limit', 'refused', { address });
  for (const address of ['a', 'a', 'b', 'a']) warn(address);
  assert.deepEqual(
    lines.map(({ address }) => address),
    ['a', 'b'],
  );
  for (let i = 0; i < 1000; i++) warn(`10.0.0.${i}`);
  assert.equal(lines.length, serverLimits.warnedAddressesMax + 1);
  nowMs = 60_000;
  lines.length = 0;
  for (const address of ['c', 'd']) warn(address);
  assert.deepEqual(
    lines.map(({ address, alsoSinceLast }) => [address, alsoSinceLast]),
    [
      ['c', 2],
      ['d', undefined],
    ],
  );
});
