// A session with little overhead, for tests with ten thousand sessions: it can ping, watch,
// write, disconnect and reconnect.
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import {
  CreateFlag,
  JuteReader,
  OpCode,
  openAclUnsafe,
  readConnectResponse,
  writeCreateRequest,
  writeSetDataRequest,
} from '@meerkat/protocol';
import { connectFrame, requestFrame } from './frames.mjs';

/** @import { JuteWriter } from '@meerkat/protocol' */

const retryDelayMs = 50;

/** Shared by all sockets: Node calls back for each read before it starts the next one. */
const readBuffer = Buffer.allocUnsafe(64 * 1024);

export class RawSession {
  #port;
  #timeoutMs;
  /** @type {import('node:net').Socket | undefined} */
  #socket;
  #partial = Buffer.alloc(0);
  #isConnected = false;
  #xid = 1;
  /**
   * Callbacks for replies, in the order of the requests. @type {((errorCode: number) => void)[]}
   */
  #waiting = [];
  /** @type {{ hi: number, lo: number, password: Uint8Array }} */
  #identity = { hi: 0, lo: 0, password: new Uint8Array(16) };
  #lastZxid = 0;
  /** @type {(() => void) | undefined} */
  #onConnected;
  /** Whether the session has expired. */
  hasExpired = false;
  /** Makes connections use TLS. @type {import('node:tls').ConnectionOptions | undefined} */
  tls;

  /**
   * @param {number} port
   * @param {number} timeoutMs
   */
  constructor(port, timeoutMs) {
    this.#port = port;
    this.#timeoutMs = timeoutMs;
  }

  /** Opens the session, or reconnects it. @returns {Promise<void>} */
  connect(port = this.#port) {
    this.#port = port;
    return new Promise((resolve, reject) => {
      this.#onConnected = resolve;
      this.#isConnected = false;
      this.#partial = Buffer.alloc(0);
      const { tls } = this;
      /** @type {import('node:net').TcpNetConnectOpts} */
      const options = {
        port: this.#port,
        host: '127.0.0.1',
        onread: {
          buffer: readBuffer,
          callback: (length) => {
            this.#onBytes(readBuffer.subarray(0, length));
            return true;
          },
        },
      };
      const socket = tls ? connectTls({ ...options, ...tls }) : connect(options);
      this.#socket = socket.setNoDelay(true);
      socket.on('error', reject);
      socket.once('close', () => reject(new Error('The server closed the connection')));
      socket.once('connect', () => this.#handshake());
    });
  }

  /** Waits until the connection is closed. */
  closed() {
    return new Promise((resolve) => this.#socket?.once('close', resolve));
  }

  /** Waits until the server closes the connection, then connects until it has an answer. */
  async reconnectWhenClosed() {
    await this.closed();
    for (;;) {
      try {
        return await this.connect();
      } catch {
        await delay(retryDelayMs);
      }
    }
  }

  /** Closes the connection, but not the session. */
  cut() {
    this.#waiting = [];
    this.#isConnected = false;
    this.#socket?.destroy();
  }

  /** Sends a ping if the session is connected. */
  ping() {
    if (this.#isConnected) this.#send(-2, OpCode.ping, () => {});
  }

  /** Sets a watch with `exists`. @param {string} path */
  watch(path) {
    return this.#call(OpCode.exists, (writer) => {
      writer.writeString(path);
      writer.writeBoolean(true);
    });
  }

  /** Creates an ephemeral znode. @param {string} path */
  createEphemeral(path) {
    return this.#call(OpCode.create, (writer) => {
      const data = new Uint8Array(0);
      writeCreateRequest(writer, { path, data, acl: openAclUnsafe, flags: CreateFlag.ephemeral });
    });
  }

  /** Sets the data of a znode. @param {string} path @param {Uint8Array} data */
  setData(path, data) {
    return this.#call(OpCode.setData, (writer) =>
      writeSetDataRequest(writer, { path, data, version: -1 }),
    );
  }

  /** Closes the session. */
  close() {
    this.#send(this.#xid++, OpCode.closeSession, () => {});
    this.#socket?.end();
  }

  /**
   * @param {number} type
   * @param {(writer: JuteWriter) => void} writeRecord
   */
  #call(type, writeRecord) {
    const done = this.#answer();
    this.#send(this.#xid++, type, writeRecord);
    return done;
  }

  /** @returns {Promise<number>} the error code of the answer to the request sent next */
  #answer() {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /**
   * @param {number} xid
   * @param {number} type
   * @param {(writer: JuteWriter) => void} writeRecord
   */
  #send(xid, type, writeRecord) {
    this.#socket?.write(requestFrame(xid, type, writeRecord));
  }

  #handshake() {
    const frame = connectFrame({
      lastZxidSeen: this.#lastZxid,
      timeOut: this.#timeoutMs,
      sessionIdHi: this.#identity.hi,
      sessionIdLo: this.#identity.lo,
      passwd: this.#identity.password,
    });
    this.#socket?.write(frame);
  }

  /** @param {Buffer} chunk */
  #onBytes(chunk) {
    let bytes = this.#partial.length === 0 ? chunk : Buffer.concat([this.#partial, chunk]);
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE(0)) {
      const length = bytes.readInt32BE(0);
      this.#onFrame(new JuteReader(bytes, 4, 4 + length));
      bytes = bytes.subarray(4 + length);
    }
    this.#partial = Buffer.from(bytes);
  }

  /** @param {JuteReader} reader */
  #onFrame(reader) {
    if (!this.#isConnected) {
      const { timeOut, sessionIdHi, sessionIdLo, passwd } = readConnectResponse(reader);
      this.hasExpired = timeOut <= 0;
      this.#identity = { hi: sessionIdHi, lo: sessionIdLo, password: Buffer.from(passwd ?? []) };
      this.#isConnected = true;
      this.#onConnected?.();
      return;
    }
    const xid = reader.readInt();
    const zxid = reader.readLongAsDouble();
    if (zxid > 0) this.#lastZxid = zxid;
    // Events and pings have negative xids.
    if (xid >= 0) this.#waiting.shift()?.(reader.readInt());
  }
}
