import assert from 'node:assert/strict';
import { OpCode } from '@meerkat/protocol';
import { ProtocolError, ZooKeeperError } from '#packages/client/src/base/errors.ts';
import type { ZooKeeper } from '#packages/client/src/client/zookeeper.ts';
import { fakeClient } from '#packages/client/src/testing/fake-client.ts';
import { frameBody, goldenFrames } from '#packages/protocol/src/testing/golden.ts';
import { framed, joinParts, separator, splitParts } from '../inputs.ts';
import type { Target } from '../target.ts';

/** The frames that a client receives. The parts are an opcode, the handshake, then replies. */
export function replies(): Target {
  return {
    seeds: seeds(),
    words: [separator],
    async run(input) {
      const [opcode, ...bodies] = splitParts(input);
      const call = calls[opcode[0] ?? 0];
      if (call === undefined) return false;
      const { zk, ports } = fakeClient();
      const outcome = Promise.allSettled([call(zk)]);
      await ports.pass(0);
      const { stream } = ports;
      stream.open();
      for (const body of bodies) {
        stream.sendBytes(framed(body));
        await ports.pass(0);
      }
      await zk.close({ keepSession: true });
      const [result] = await outcome;
      assert.equal(ports.clock.pending, 0, 'a closed client has no timers');
      if (result.status === 'rejected') throw result.reason;
      return true;
    },
    refusals: [ZooKeeperError, ProtocolError],
  };
}

const path = '/a';
const create = { op: 'create', path } as const;
const getData = { op: 'getData', path } as const;

const calls: Readonly<Record<number, (zk: ZooKeeper) => Promise<unknown>>> = {
  [OpCode.create]: (zk) => zk.create(path),
  [OpCode.create2]: (zk) => zk.createWithStat(path),
  [OpCode.delete]: (zk) => zk.delete(path),
  [OpCode.exists]: (zk) => zk.exists(path),
  [OpCode.getData]: (zk) => zk.getData(path),
  [OpCode.setData]: (zk) => zk.setData(path, ''),
  [OpCode.getACL]: (zk) => zk.getAcl(path),
  [OpCode.getChildren]: (zk) => zk.getChildren(path),
  [OpCode.getChildren2]: (zk) => zk.getChildrenWithStat(path),
  [OpCode.getAllChildrenNumber]: (zk) => zk.getAllChildrenNumber(path),
  [OpCode.getEphemerals]: (zk) => zk.getEphemerals(),
  [OpCode.sync]: (zk) => zk.sync(),
  [OpCode.whoAmI]: (zk) => zk.whoAmI(),
  [OpCode.addWatch]: (zk) => zk.addWatch('/', () => {}, { mode: 'persistentRecursive' }),
  [OpCode.multi]: (zk) =>
    zk.multi([
      create,
      create,
      { op: 'setData', path, data: '' },
      { op: 'check', path },
      create,
      { op: 'delete', path },
    ]),
  [OpCode.multiRead]: (zk) => zk.multiRead([getData, { op: 'getChildren', path }, getData]),
};

/** The first successful reply of a Java server to each call, followed by a watch event. */
function seeds(): Buffer[] {
  const frames = goldenFrames('java-client').filter(({ from }) => from === 'server');
  const [handshake] = frames;
  const event = frames.find(({ hex }) => hex.startsWith('ffffffff', 8));
  return Object.keys(calls)
    .map(Number)
    .map((opcode) => {
      const frame = frames.find(({ type, err }) => type === opcode && err === 0);
      assert.ok(handshake && frame && event, `the recording has a reply for opcode ${opcode}`);
      const reply = Buffer.from(frameBody(frame));
      reply.writeInt32BE(1);
      return joinParts([Buffer.of(opcode), frameBody(handshake), reply, frameBody(event)]);
    });
}
