import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteError, JuteWriter, OpCode, type Zxid } from '@meerkat/protocol';
import { defaultEnsembleLimits } from '../../base/limits.ts';
import { PacketType } from '../wire/packet-types.ts';
import type { ReceivedPacket } from '../wire/quorum-packet.ts';
import { ObserverRequests } from './observer-requests.ts';

/** A REQUEST that claims the length `size`. */
function request(
  type: number,
  options: { xid?: number; size?: number; sessionHi?: number } = {},
): ReceivedPacket {
  const writer = new JuteWriter(64);
  writer.writeInt(options.sessionHi ?? 1);
  writer.writeInt(2);
  writer.writeInt(options.xid ?? 1);
  writer.writeInt(type);
  const dataEnd = writer.length;
  writer.writeInt(-1);
  return {
    type: PacketType.request,
    zxid: -1 as Zxid,
    bytes: writer.toBytes(),
    dataStart: 0,
    dataEnd,
    authStart: dataEnd,
    end: options.size ?? writer.length,
    isCut: false,
  };
}

test('a request that an observer must not forward is refused', () => {
  const requests = new ObserverRequests(true, defaultEnsembleLimits);
  assert.match(requests.refusal(request(99)) ?? '', /operation code 99/);
  assert.match(requests.refusal(request(OpCode.getData)) ?? '', /operation code 4/);
  const extended = request(OpCode.createSession, { sessionHi: 0xff << 24 });
  assert.match(requests.refusal(extended) ?? '', /extended type/);
  assert.equal(new ObserverRequests(false, defaultEnsembleLimits).refusal(extended), null);
  const ids = request(OpCode.create);
  ids.bytes[16] = 1;
  assert.throws(() => requests.refusal(ids), JuteError);
});

test('writes count until they are committed, and a full queue has no room', () => {
  const requests = new ObserverRequests(false, defaultEnsembleLimits);
  const size = defaultEnsembleLimits.forwardedBytesMax / 2;
  for (let xid = 1; xid <= 3; xid++) {
    assert.equal(requests.hasRoom, true);
    requests.add(request(OpCode.setData, { xid, size }));
  }
  assert.equal(requests.hasRoom, false);
  // Another session's transaction, or one that is not the oldest, changes nothing.
  requests.onCommitted(1, 2, 2);
  requests.onCommitted(7, 2, 1);
  assert.equal(requests.bytes, 3 * size);
  requests.onCommitted(1, 2, 1);
  assert.equal(requests.bytes, 2 * size);
  assert.equal(requests.hasRoom, true);
  for (let xid = 2; xid <= 3; xid++) requests.onCommitted(1, 2, xid);
  assert.equal(requests.bytes, 0);
});

test('thousands of writes in sequence leave no memory in use', () => {
  const requests = new ObserverRequests(false, defaultEnsembleLimits);
  for (let xid = 0; xid < 5000; xid++) {
    requests.add(request(OpCode.create, { xid }));
    if (xid >= 10) requests.onCommitted(1, 2, xid - 10);
  }
  for (let xid = 4990; xid < 5000; xid++) requests.onCommitted(1, 2, xid);
  assert.equal(requests.bytes, 0);
});
