// A client that sends requests as fast as the server takes them. Runs as a child process of
// flood.mjs, with the port and the name of a flood as arguments, until its parent disconnects.
import { once } from 'node:events';
import { connect } from 'node:net';
import { setPriority } from 'node:os';
import { FrameDecoder, JuteWriter } from '@meerkat/protocol';
import { connectFrame } from '../shared/frames.mjs';
import { floods } from './floods.mjs';

const [port, name] = process.argv.slice(2);
const flood = floods.find((each) => each.name === name);
if (flood === undefined) throw new Error(`Cannot flood: there is no flood named ${name}`);
// It stands for another machine, so it should not take processor time from those that it floods.
setPriority(19);
let answers = 0;
process.on('message', () => process.send?.(answers));
process.on('disconnect', () => process.exit());
await Promise.all(Array.from({ length: flood.connections ?? 1 }, () => run(flood)));

/** @param {import('./floods.mjs').Flood} flood */
async function run({ type, write }) {
  const socket = open();
  await once(socket, 'data');
  const writer = new JuteWriter(1024 * 1024);
  for (let xid = 1; ; writer.clear()) {
    while (writer.length < 16 * 1024) {
      const frame = writer.beginFrame();
      writer.writeInt(xid++);
      writer.writeInt(type);
      write(writer, xid);
      writer.endFrame(frame);
    }
    await new Promise((resolve) => socket.write(writer.written(), () => setImmediate(resolve)));
  }
}

function open() {
  const frames = new FrameDecoder(2 ** 30);
  const receiver = { onFrame: () => ++answers > 0, onBadLength: () => {} };
  // Only Linux has more than one loopback address by default.
  const localAddress = process.platform === 'linux' ? '127.0.0.2' : '127.0.0.1';
  const socket = connect({ port: Number(port), host: '127.0.0.1', localAddress });
  socket.on('data', (/** @type {Buffer} */ bytes) => frames.push(bytes, 0, bytes.length, receiver));
  socket.on('close', () => {
    throw new Error('Cannot flood: the server has closed the connection');
  });
  socket.write(connectFrame());
  return socket;
}
