import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import type { SnapshotSource } from '../../storage/snapshot/snapshot-format.ts';
import { snapshotBytes, snapshotChunks } from '../../storage/snapshot/snapshot-writer.ts';
import { AclTable } from '../../tree/znodes/acl-table.ts';
import { SnapshotSender } from './snapshot-stream.ts';

/** The same 3 MB of ACLs and one znode, written at once and in parts. */
function sources() {
  const table = new AclTable();
  for (let n = 0; n < 3000; n++)
    table.convertAcls([{ perms: 31, id: { scheme: 'digest', id: `${n}:${'h'.repeat(1000)}` } }]);
  const whole: SnapshotSource = {
    lastZxid: () => asZxid(1),
    digest: () => null,
    writeSessions: (writer) => writer.writeInt(0),
    writeAcls: (writer) => table.serialize(writer),
    openCursor() {
      let count = 0;
      return {
        writeNext(writer) {
          if (count === 0) writer.writeString('/znode');
          return count++ === 0;
        },
        close() {},
      };
    },
  };
  return { table, whole, inParts: { ...whole, openAcls: table.openTable.bind(table) } };
}

test('a snapshot has the ACLs of its start, and never copies them all at once', () => {
  const { table, whole, inParts } = sources();
  const expected = Buffer.from(snapshotBytes(whole, true));
  assert.ok(expected.equals(snapshotBytes(inParts, true)));
  const chunks = [];
  for (const chunk of snapshotChunks(inParts, true)) {
    assert.ok(chunk.length < 1_200_000, `${chunk.length}`);
    chunks.push(chunk);
    table.clear();
  }
  assert.ok(expected.equals(Buffer.concat(chunks)));
});

test('a learner gets the same ACLs in parts', () => {
  const { whole, inParts } = sources();
  const streamOf = (source: SnapshotSource) => {
    const sender = new SnapshotSender(source);
    const slices = [];
    for (let slice = sender.next(50_000); slice; slice = sender.next(50_000)) slices.push(slice);
    return Buffer.concat(slices);
  };
  assert.ok(streamOf(whole).equals(streamOf(inParts)));
});
