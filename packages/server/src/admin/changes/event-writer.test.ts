import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { asZxid, OpCode } from '@meerkat/protocol';
import { adminLimits } from '../base/limits.ts';
import { entriesOf } from './change-filter.ts';
import { EventWriter } from './event-writer.ts';

const path = `/${'x'.repeat(adminLimits.streamUnsentBytesMax)}`;
const changes = [{ type: 'delete', path, version: null }] as const;
const header = { zxid: asZxid(6), timeMs: 0, session: '0x1', cxid: 1, type: OpCode.delete };
const large = entriesOf([{ ...header, changes }], () => true);

function start(t: TestContext): { output: PassThrough; writer: EventWriter } {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
  const output = new PassThrough();
  return { output, writer: new EventWriter(output, 5, 9) };
}

test('hello keeps the id of a resuming reader, and comments advance it', async (t) => {
  const { output, writer } = start(t);
  await writer.write([], 9);
  t.mock.timers.tick(15_000);
  assert.equal(
    String(output.read(output.readableLength)),
    'retry: 2000\nid: 0x5\nevent: hello\ndata: {"zxid":"0x9"}\n\n: alive\nid: 0x9\n\n',
  );
});

test('a reader that takes a large backlog stays connected', async (t) => {
  const { output, writer } = start(t);
  const written = writer.write(large, 6);
  output.resume();
  await written;
  t.mock.timers.tick(adminLimits.streamDrainMs);
  assert.ok(writer.isOpen);
});

test('a slow reader gets whole events, and then the end', async (t) => {
  const { output, writer } = start(t);
  const written = writer.write(large, 6);
  t.mock.timers.tick(adminLimits.streamDrainMs);
  await written;
  assert.ok(
    (await text(output)).endsWith('}]}\n\nid: 0x6\nevent: end\ndata: {"reason":"slow"}\n\n'),
  );
});

test('a reader that does not take the end is disconnected', (t) => {
  const { output, writer } = start(t);
  writer.close('slow');
  t.mock.timers.tick(adminLimits.streamKeepAliveMs);
  assert.ok(output.destroyed);
});
