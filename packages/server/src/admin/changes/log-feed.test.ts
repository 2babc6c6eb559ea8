import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { JuteWriter, OpCode } from '@meerkat/protocol';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { CommittedLog } from './committed-log.ts';
import { LogFeed } from './log-feed.ts';

const [e1, e2, e3] = [2 ** 32, 2 * 2 ** 32, 3 * 2 ** 32];

test('the feed crosses files, epochs and repeated records, and stops at the head', async (t) => {
  const files = new Files(
    t,
    [0, e1 + 2],
    [
      [e1 + 1, e1 + 2, e1 + 2],
      [e1 + 2, e1 + 3, e3 + 1, e3 + 2],
    ],
  );
  assert.deepEqual(await files.between(0, e3 + 1), [e1 + 1, e1 + 2, e1 + 3, e3 + 1]);
  assert.deepEqual(await files.between(e1 + 2, e3), [e1 + 3]);
  assert.deepEqual(await files.between(e2, e3 + 2), [e3 + 1, e3 + 2]);
});

test('an id before the purged logs is too old', async (t) => {
  const files = new Files(t, [6], [[5, 6, 7]]);
  await assert.rejects(files.between(3, 7), { status: 410, details: { oldest: '0x4' } });
  assert.deepEqual(await files.between(4, 7), [5, 6, 7]);
});

test('the logs from before a snapshot of the leader are not trusted', async (t) => {
  for (const [snapshot, next] of [
    [e1 + 9, e1 + 10],
    [e1 + 9, e2 + 1],
    [e2, e2 + 1],
  ] as const) {
    const files = new Files(t, [0, snapshot], [[e1 + 1, e1 + 2], [next]]);
    await assert.rejects(files.between(e1 + 1, next - 1), { status: 410 });
    await assert.rejects(files.between(e1 + 1, next), { status: 410 });
    assert.deepEqual(await files.between(snapshot, next), [next]);
  }
});

test('a damaged record is a gap, not a skipped change', async (t) => {
  const files = new Files(t, [0], [[1, 2, 3], [4]]);
  const path = join(files.directory, 'log.1');
  writeFileSync(path, readFileSync(path, 'latin1').replace('/n2', '/xx'), 'latin1');
  await assert.rejects(files.between(0, 4), { status: 410, details: { oldest: '0x3' } });
});

test('a member that is behind the id waits for ten seconds', async (t) => {
  const files = new Files(t, [0], [[1, 2, 3]]);
  // Other tests of this process read the clock too, so a reading must not advance the clock.
  t.mock.method(performance, 'now', () => files.askedCount * 4000);
  assert.deepEqual(await files.between(2, 1, 1, 3), [3]);
  await assert.rejects(files.between(2, 1, 1, 1, 3), { status: 503 });
});

/** A data directory with snapshots and logs of the given zxids. */
class Files {
  readonly directory: string;
  /** How often the feed has asked for the head. */
  askedCount = 0;
  readonly #feed: LogFeed;
  #heads: number[] = [];

  constructor(t: TestContext, snapshots: readonly number[], logs: readonly number[][]) {
    const dataDir = temporaryDirectory(t);
    this.directory = join(dataDir, 'version-2');
    mkdirSync(this.directory);
    const pathOf = (kind: string, zxid = 0) => join(this.directory, `${kind}.${zxid.toString(16)}`);
    for (const zxid of snapshots) writeFileSync(pathOf('snapshot', zxid), '');
    for (const zxids of logs) {
      const parts = [Buffer.from('ZKLG'.padEnd(16, '\0')), ...zxids.map(record), Buffer.alloc(99)];
      writeFileSync(pathOf('log', zxids[0]), Buffer.concat(parts));
    }
    const log = new CommittedLog({ dataDir, dataLogDir: dataDir, recordBytesMax: 99 }, async () => {
      this.askedCount += 1;
      const zxid = this.#heads.shift() ?? assert.fail('the head was asked for too often');
      return { zxid, committedZxid: zxid, generation: 0, isLive: true, publicSinceZxid: 0 };
    });
    this.#feed = new LogFeed(log);
  }

  /** Returns the zxids of a stream's first step. The main thread answers with `heads` in turn. */
  async between(afterZxid: number, ...heads: number[]): Promise<number[]> {
    this.#heads = heads;
    const step = await this.#feed.start(afterZxid);
    const blocks = await Promise.all(step.blocks.map((block) => this.#feed.read(step, block)));
    return blocks.flat().map(({ zxid }) => zxid);
  }
}

function record(zxid: number): Buffer {
  const writer = new JuteWriter();
  writer.writeLong(0, 1);
  writer.writeInt(1);
  writer.writeLongFromDouble(zxid);
  writer.writeLong(0, 0);
  writer.writeInt(OpCode.delete);
  writer.writeString(`/n${zxid}`);
  const body = writer.toBytes();
  const head = Buffer.alloc(12);
  // A zlib stream ends with the Adler-32 of its content.
  deflateSync(body).subarray(-4).copy(head, 4);
  head.writeInt32BE(body.length, 8);
  return Buffer.concat([head, body, Buffer.from('B')]);
}
