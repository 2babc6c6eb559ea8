import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '@meerkat/protocol';
import { type Chain, chainAt, withCut, withEnd, withLog, withoutOldest } from './chain.ts';
import { chainText, readChainFile } from './chain-file.ts';
import { completeFrom, judgeStep, logsBetween } from './verify.ts';

const [one, two, three] = [0x1_0000_0000, 0x2_0000_0000, 0x3_0000_0000];

/** A snapshot at 1:4, a log up to 1:9, one in the next epoch up to 2:3, and an open one. */
const chain: Chain = {
  startZxid: one + 4,
  logs: [
    { firstZxid: one + 5, lastZxid: one + 9 },
    { firstZxid: two + 1, lastZxid: two + 3 },
    { firstZxid: three + 1, lastZxid: three + 1 },
  ],
  isOpen: true,
};

const format1 = `format 1
moves 2 ff21fea1
start 0x100000004 31d7734f
log 0x100000005 401e2fc5
end 0x100000009 1f1ff939
log 0x200000001 7efed719
end 0x200000003 c6472ce2
log 0x300000001 6985c35a
`;

function read(text: string): ReturnType<typeof readChainFile> {
  return readChainFile({ readSmallFile: () => utf8(text) }, '/data/version-2');
}

test('a step is a gap exactly if it passes a zxid that the chain has', () => {
  const steps = [
    [one + 9, two + 1, 'linked'],
    [two, two + 1, 'linked'],
    [one + 8, two + 1, 'gap'],
    [one + 4, two + 1, 'gap'],
    [one + 9, three + 1, 'gap'],
    [one + 2, two + 1, 'gap'],
    [two + 3, Number.POSITIVE_INFINITY, 'gap'],
    [three + 1, Number.POSITIVE_INFINITY, 'unknown'],
    [three + 7, 0x4_0000_0001, 'unknown'],
    [3, one + 1, 'unknown'],
  ] as const;
  for (const [last, next, verdict] of steps)
    assert.equal(
      judgeStep(chain, last, next),
      verdict,
      `${last.toString(16)} ${next.toString(16)}`,
    );
});

test('a snapshot replaces the logs that end with it, but never an open one', () => {
  assert.equal(logsBetween(chain, one + 8).length, 3);
  assert.equal(logsBetween(chain, one + 9).length, 2);
  assert.equal(logsBetween(chain, three + 5).length, 1);
  assert.equal(logsBetween(withEnd(chain, three + 5), three + 5).length, 0);
});

test('logs are complete from the end of the last missing one', () => {
  assert.equal(
    completeFrom(chain, () => true),
    one + 4,
  );
  assert.equal(
    completeFrom(chain, ({ firstZxid }) => firstZxid !== two + 1),
    two + 3,
  );
});

test('a cut leaves no zxid in the chain that the files may lose', () => {
  const [first] = chain.logs;
  assert.deepEqual(withCut(chain, two), { ...chain, logs: [first], isOpen: false });
  assert.deepEqual(withCut(chain, one + 7).logs, [{ firstZxid: one + 5, lastZxid: one + 7 }]);
  assert.deepEqual(withCut(chain, one + 3), chainAt(0));
});

test('a chain without its oldest logs starts at their end', () => {
  assert.deepEqual(withoutOldest(chain, 2), {
    ...chain,
    startZxid: two + 3,
    logs: chain.logs.slice(2),
  });
});

test('format 1 is read and written, also with CRLF', () => {
  const content = { moves: 2, chain, directory: null };
  assert.deepEqual(read(format1), content);
  assert.deepEqual(read(format1.replaceAll('\n', '\r\n')), content);
  assert.equal(chainText(content), format1);
});

test('the end of a log and a new log only add to the file', () => {
  const longer = withLog(withEnd(chain, three + 8), three + 9);
  assert.ok(chainText({ moves: 2, chain: longer, directory: null }).startsWith(format1));
});

test('a file that is cut anywhere has no chain, or a beginning of it', () => {
  for (let length = 0; length < format1.length; length++) {
    const content = read(format1.slice(0, length));
    assert.ok(content === null || format1.startsWith(chainText(content)), String(length));
  }
});

test('the name of a directory may have any character', () => {
  const content = { moves: 1, chain: null, directory: '/mnt/my "logs"\n\u2028日志' };
  assert.deepEqual(read(chainText(content)), content);
});

test('a chain in a later format is refused', () => {
  assert.throws(() => read('format 2\n'), { kind: 'formatUnknown' });
});
