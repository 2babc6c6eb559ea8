// With `node --import`, this replaces the I/O threads of a server by threads that follow each reply
// with the next request, without a system call. That shows the limit of the engine's thread, which
// real sockets reach only with many cores. A client starts the requests by sending one byte.
import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import threads from 'node:worker_threads';
import { OpCode, writeCreateRequest, writeGetDataRequest } from '@meerkat/protocol';
import { SocketStream } from '../packages/server/dist/listener/socket-stream.js';
import { ThreadHost } from '../packages/server/dist/threads/thread-host.js';
import { requestFrame } from './frames.mjs';

/**
 * @typedef {import('../packages/server/dist/base/client-stream.js').StreamReceiver} Receiver
 */

const xid = 1;
const errorOffset = 16;
let streamCount = 0;

/** Creates a znode of 100 bytes, and then reads it again and again. */
class FeedingStream extends SocketStream {
  #path = `/fed-${streamCount++}`;
  #read = requestFrame(xid, OpCode.getData, (writer) => {
    writeGetDataRequest(writer, { path: this.#path, watch: false });
  });
  /** Set by the client's byte. @type {Receiver | null} */
  #receiver = null;

  /** @override @param {Receiver} receiver */
  start(receiver) {
    const acl = [{ perms: 31, id: { scheme: 'world', id: 'anyone' } }];
    const create = requestFrame(xid, OpCode.create, (writer) => {
      writeCreateRequest(writer, { path: this.#path, data: new Uint8Array(100), acl, flags: 0 });
    });
    const onBytes = () => {
      this.#receiver = receiver;
      receiver.onBytes(create, create.length);
    };
    super.start({ onBytes, onDrain: () => {}, onClose: () => receiver.onClose() });
  }

  /** @override @param {Buffer} reply */
  send(reply) {
    if (this.#receiver === null) return super.send(reply);
    assert.equal(reply.readInt32BE(errorOffset), 0);
    this.#receiver.onBytes(this.#read, this.#read.length);
    return true;
  }
}

if (threads.isMainThread) {
  threads.Worker = new Proxy(threads.Worker, {
    construct: (Worker, /** @type {[URL, threads.WorkerOptions]} */ [, options]) =>
      new Worker(new URL(import.meta.url), options),
  });
  syncBuiltinESMExports();
} else {
  new ThreadHost({
    hasLowPriority: false,
    open: (socket) => new FeedingStream(socket),
    onUpdate: () => {},
  });
}
