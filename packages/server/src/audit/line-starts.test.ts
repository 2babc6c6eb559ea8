import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteReader, JuteWriter, utf8, writeId } from '@meerkat/protocol';
import { LineBuffer } from './line-buffer.ts';
import { lineFormats } from './line-format.ts';
import { LineStarts } from './line-starts.ts';

test('the cached start of a line keeps no pool of buffers alive', (t) => {
  const origin = new JuteWriter();
  origin.writeLongFromDouble(1000);
  origin.writeLong(1, 2);
  origin.writeInt(1);
  writeId(origin, { scheme: 'ip', id: '10.0.0.1' });
  const starts = new LineStarts(lineFormats.json, 'server');
  const lines = new LineBuffer();
  const append = t.mock.method(lines, 'append');
  starts.read(new JuteReader(origin.toBytes()));
  starts.appendTo(lines, utf8('"create"'));
  const [start] = append.mock.calls[0].arguments;
  assert.match(Buffer.from(start).toString(), /10\.0\.0\.1.*"create"$/);
  assert.equal(start.buffer.byteLength, start.length);
});
