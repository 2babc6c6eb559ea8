import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeTransaction, type Transaction } from '@meerkat/archive';
import { LogFileReader } from '@meerkat/engine';
import { type JuteWriter, writeChangeTag, writeExpectations } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  check,
  create,
  multi,
  type Operation,
  readMultiResults,
  remove,
  setData,
} from '../model/operations.ts';

const tag = { firstZxid: 0, kind: 'copy', message: 'größer' } as const;

/** Sends a multi with further bytes, restarts the server, and returns what its log has. */
function logged(parts: Operation[], append: (writer: JuteWriter) => void) {
  const server = new InProcessServer().start();
  const client = ScriptedClient.open(server);
  client.call(...create('/old'));
  const [type, write] = multi(parts);
  const reply = client.call(type, (writer) => {
    write(writer);
    append(writer);
  });
  const errors = readMultiResults(reply).map(({ err }) => err);
  server.crash();
  server.start();
  assert.equal(server.replica.applier.digestMismatches, 0);
  return { errors, transaction: lastTransaction(server) };
}

function lastTransaction({ disk, replica }: InProcessServer): Transaction {
  const path = `${replica.config.dataLogDir}/version-2/log.1`;
  const reader = new LogFileReader(disk, path);
  let last: Transaction | undefined;
  while (reader.next()) last = decodeTransaction(reader.bytes.slice(), reader.start, reader.end);
  return last ?? assert.fail('the log is empty');
}

test('the log keeps the tag of a multi, whichever write comes first', () => {
  for (const write of [create('/new'), setData('/old', 'x'), remove('/old')]) {
    for (const czxid of [undefined, -1]) {
      const parts = [check('/', -1), write, create('/last')];
      const { errors, transaction } = logged(parts, (writer) => {
        writeExpectations(
          writer,
          parts.map(() => (czxid ? { czxid } : undefined)),
        );
        writeChangeTag(writer, tag);
      });
      assert.deepEqual(errors, [0, 0, 0]);
      assert.deepEqual(transaction.tag, { ...tag, firstZxid: transaction.zxid });
      assert.equal(transaction.changes.length, 2);
    }
  }
});

test('a multi that fails has no tag', () => {
  const parts = [create('/new'), create('/old')];
  const { transaction } = logged(parts, (writer) => writeChangeTag(writer, tag));
  assert.deepEqual([transaction.tag, transaction.changes], [undefined, []]);
});

test('a malformed tag changes neither the result nor the reading of the log', () => {
  const appendices: ((writer: JuteWriter) => void)[] = [
    (writer) => writeChangeTag(writer, { ...tag, message: 'x'.repeat(2000) }),
    (writer) => writeChangeTag(writer, { ...tag, firstZxid: 2 ** 40 }),
    (writer) => writeChangeTag(writer, { ...tag, firstZxid: 2 ** 60 }),
    (writer) => writeChangeTag(writer, { ...tag, kind: 'other' as 'copy' }),
    (writer) => {
      writeChangeTag(writer, tag);
      writer.length -= 3;
    },
    (writer) => {
      writeChangeTag(writer, { ...tag, message: '' });
      writer.view.setInt32(writer.length - 4, 500);
    },
  ];
  for (const append of appendices) {
    const { errors, transaction } = logged([create('/new')], append);
    assert.deepEqual([errors, transaction.tag, transaction.changes.length], [[0], undefined, 1]);
  }
});
