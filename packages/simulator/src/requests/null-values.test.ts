import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, EventType, type JuteWriter, OpCode, Perms } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import {
  auth,
  create,
  exists,
  multi,
  type Operation,
  onPath,
  readAcls,
  readMultiResults,
} from '../model/operations.ts';

/*
 * Null in the place of text or of a list: some clients write an empty string as null.
 * `tests/soak/server/odd-requests.test.ts` compares every such value with Java's answer.
 */

/** An ACL of one entry whose id is null. */
function writeAclWithoutId(writer: JuteWriter, scheme: string | null): void {
  writer.writeInt(1);
  writer.writeInt(Perms.all);
  writer.writeString(scheme);
  writer.writeString(null);
}

function createWithoutId(path: string | null, scheme: string | null): Operation {
  return [
    OpCode.create,
    (writer) => {
      writer.writeString(path);
      writer.writeBuffer(null);
      writeAclWithoutId(writer, scheme);
      writer.writeInt(0);
    },
  ];
}

function setAclWithoutId(path: string, scheme: string): Operation {
  return [
    OpCode.setACL,
    (writer) => {
      writer.writeString(path);
      writeAclWithoutId(writer, scheme);
      writer.writeInt(-1);
    },
  ];
}

function authenticated(): ScriptedClient {
  const client = ScriptedClient.open(new InProcessServer().start());
  assert.equal(client.call(...auth('digest', 'user:secret'), -4).err, ErrorCode.ok);
  return client;
}

test('an ACL entry of scheme auth with a null id gives the znode to the caller', () => {
  const client = authenticated();
  const owned = (path: string): void => {
    const [entry, ...others] = readAcls(client.call(...onPath(OpCode.getACL, path)).body);
    assert.equal(entry?.id.scheme, 'digest');
    assert.match(entry.id.id, /^user:/);
    assert.deepEqual(others, []);
  };
  assert.equal(client.call(...createWithoutId('/alone', 'auth')).err, ErrorCode.ok);
  owned('/alone');
  client.call(...create('/open'));
  assert.equal(client.call(...setAclWithoutId('/open', 'auth')).err, ErrorCode.ok);
  owned('/open');
  const results = readMultiResults(client.call(...multi([createWithoutId('/multi', 'auth')])));
  assert.deepEqual(
    results.map(({ err }) => err),
    [ErrorCode.ok],
  );
  owned('/multi');
});

test('a null id of another scheme is an error that costs a zxid, alone and in a multi', () => {
  const client = authenticated();
  let { zxid } = client.call(...exists('/'));
  for (const [scheme, error] of [
    ['digest', ErrorCode.marshallingError],
    ['world', ErrorCode.marshallingError],
    ['nonsense', ErrorCode.invalidAcl],
    [null, ErrorCode.invalidAcl],
  ] as const) {
    const alone = client.call(...createWithoutId('/a', scheme));
    assert.deepEqual([alone.err, alone.zxid], [error, ++zxid], `${scheme}`);
  }
  const reply = client.call(...multi([create('/before'), createWithoutId('/a', 'digest')]));
  assert.deepEqual([reply.err, reply.zxid], [ErrorCode.marshallingError, ++zxid]);
  assert.equal(client.call(...exists('/before')).err, ErrorCode.noNode);
  assert.equal(client.call(...create('/before')).err, ErrorCode.ok);
});

test('a write with a null path fails and costs a zxid', () => {
  const client = authenticated();
  const { zxid } = client.call(...exists('/'));
  const created = client.call(...createWithoutId(null, 'auth'));
  assert.deepEqual([created.err, created.zxid], [ErrorCode.marshallingError, zxid + 1]);
  const changed = client.call(OpCode.setData, (writer) => {
    writer.writeString(null);
    writer.writeBuffer(null);
    writer.writeInt(-1);
  });
  assert.deepEqual([changed.err, changed.zxid], [ErrorCode.badArguments, zxid + 2]);
});

test('setWatches stops at a null list, and the lists before it take effect', () => {
  const client = authenticated();
  const reply = client.call(OpCode.setWatches, (writer) => {
    writer.writeLongFromDouble(0);
    writer.writeInt(1);
    writer.writeString('/gone');
    writer.writeInt(-1);
    writer.writeInt(0);
  });
  assert.equal(reply.err, ErrorCode.marshallingError);
  assert.deepEqual(client.takeEvents(), [{ type: EventType.nodeDeleted, path: '/gone', zxid: -1 }]);
});

test('an auth packet without a scheme is answered AUTHFAILED', () => {
  const client = ScriptedClient.open(new InProcessServer().start());
  const write = (writer: JuteWriter): void => {
    writer.writeInt(0);
    writer.writeString(null);
    writer.writeBuffer(null);
  };
  assert.equal(client.call(OpCode.auth, write, -4).err, ErrorCode.authFailed);
});
