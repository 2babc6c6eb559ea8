import assert from 'node:assert/strict';
import { readableData } from '@meerkat/api/text';
import { diffValues, memoryFile, revertKeys, selectSubtree } from '@meerkat/archive';
import { adler32 } from '@meerkat/engine';
import { JuteError } from '@meerkat/protocol';
import { IndexBuilder, IndexFile } from '#packages/archive/src/history/index/index-file.ts';
import { applicationValues } from '../../support/admin/application-trees.ts';
import type { Target } from '../target.ts';

/** The index of a log, with a correct checksum of its head. */
export function logIndex(): Target {
  const runs = [{ firstRecord: 0, firstZxid: 2 ** 32 + 1, lastZxid: 2 ** 32 + 9 }];
  const layout = { runs, offsets: [16, 900], lastOffset: 800, bareCloses: [8] };
  const builder = new IndexBuilder(300);
  for (const [record, path] of ['/a', '/a/b', '/a', '/c', '/a/b', '/c'].entries())
    builder.add(Buffer.from(path), 0, path.length, record);
  const scanned = { layout, times: { earliestMs: 1, latestMs: 2 }, damage: null };
  return {
    seeds: [builder.finish(scanned, 7) as Uint8Array],
    refusals: [JuteError],
    run(input) {
      const bytes = Buffer.concat([input], Math.max(12, input.length));
      const head = bytes.subarray(12, 12 + bytes.readUInt32BE(4));
      bytes.writeUInt32BE(adler32(head, 0, head.length), 8);
      return [...new IndexFile(memoryFile(bytes), '').entries(selectSubtree('/'))].length > 0;
    },
  };
}

/** The data of a znode, as `diff` and `undo` read it. */
export function jsonValue(): Target {
  const before = Buffer.from('{"a":{"b":1.5e3,"c":[true,{}]}, "d\\"":"]"}');
  return {
    seeds: [before],
    run(input) {
      diffValues(before, input);
      const reverted = revertKeys(before, input, input);
      if (reverted === null) return false;
      assert.deepEqual(JSON.parse(String(Buffer.from(reverted.data))), JSON.parse(String(before)));
      return true;
    },
  };
}

/** Binary data, as `show`, `locks` and the console read it. */
export function binaryValue(): Target {
  return {
    seeds: [applicationValues.hbaseMaster, applicationValues.hdfsActive],
    run(input) {
      const readable = readableData(input);
      if (readable?.form === 'protobuf') JSON.parse(readable.text);
      return readable !== null;
    },
  };
}
