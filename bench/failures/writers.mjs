// Writes to one member, and records the longest time without an acknowledgement.
import { Agent, request } from 'node:http';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { OpCode, writeSetDataRequest } from '@meerkat/protocol';
import { connectFrame, requestFrame } from '../shared/frames.mjs';

/** @import { Socket } from 'node:net' */

/**
 * Makes one attempt, on an idle connection or a new one. Resolves to whether it was acknowledged.
 * @typedef {() => Promise<boolean>} Write
 */

export class Writer {
  /** The time of the last acknowledgement. */
  #acknowledgedMs = Number.NEGATIVE_INFINITY;
  /** The time of the first acknowledgement after the last outage. */
  #resumedMs = 0;
  #longestMs = 0;
  #isPaused = false;
  #outageMs;

  /**
   * Writes until the process ends.
   * @param {Write} write
   * @param {number} intervalMs attempts do not wait for earlier ones, so this is the resolution
   * @param {number} outageMs a longer time without an acknowledgement is an outage
   */
  constructor(write, intervalMs, outageMs) {
    this.#outageMs = outageMs;
    setInterval(() => {
      if (this.#isPaused) return;
      void write().then((isAcknowledged) => isAcknowledged && this.#onAcknowledged());
    }, intervalMs);
  }

  /** The longest time without an acknowledgement since `reset`, including the present one. */
  get longestMs() {
    return Math.max(this.#longestMs, performance.now() - this.#acknowledgedMs);
  }

  /** Time for which writes have succeeded without an outage; 0 during one. */
  get steadyMs() {
    const isOutage = performance.now() - this.#acknowledgedMs > this.#outageMs;
    return isOutage ? 0 : this.#acknowledgedMs - this.#resumedMs;
  }

  /**
   * Starts no write for a time, which does not count as an outage.
   * @param {number} ms
   */
  async pause(ms) {
    this.#isPaused = true;
    await delay(ms);
    this.#isPaused = false;
    this.#acknowledgedMs = performance.now();
  }

  reset() {
    this.#longestMs = 0;
  }

  #onAcknowledged() {
    const nowMs = performance.now();
    if (nowMs - this.#acknowledgedMs > this.#outageMs) this.#resumedMs = nowMs;
    this.#longestMs = this.longestMs;
    this.#acknowledgedMs = nowMs;
  }
}

/**
 * Sets the data of the root. Each connection has a session of its own.
 * @param {string} host
 * @param {number} port
 * @param {Buffer} data
 * @param {number} attemptMsMax
 * @returns {Write}
 */
export function zooKeeperWrite(host, port, data, attemptMsMax) {
  /** @type {Socket[]} */
  const idle = [];
  let xid = 0;
  return async () => {
    let known = idle.pop();
    while (known?.destroyed) known = idle.pop();
    const socket = known ?? connect({ host, port }).on('error', () => {});
    const timer = setTimeout(() => socket.destroy(), attemptMsMax);
    const frame = () =>
      requestFrame(++xid, OpCode.setData, (writer) =>
        writeSetDataRequest(writer, { path: '/', data, version: -1 }),
      );
    const hasSession = known !== undefined || (await exchange(socket, connectFrame())) !== null;
    const reply = hasSession ? await exchange(socket, frame()) : null;
    clearTimeout(timer);
    // The error code follows the length, the xid and the zxid.
    const isAcknowledged = reply?.readInt32BE(16) === 0;
    if (isAcknowledged) idle.push(socket);
    else socket.destroy();
    return isAcknowledged;
  };
}

/**
 * Sends a frame and returns the next one; null if the connection closes before.
 * @param {Socket} socket
 * @param {Uint8Array} frame
 * @returns {Promise<Buffer | null>}
 */
function exchange(socket, frame) {
  if (socket.destroyed) return Promise.resolve(null);
  return new Promise((resolve) => {
    let bytes = Buffer.alloc(0);
    const onClose = () => resolve(null);
    const onData = (/** @type {Buffer} */ chunk) => {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length < 4 || bytes.length < 4 + bytes.readInt32BE(0)) return;
      socket.off('data', onData).off('close', onClose);
      resolve(bytes);
    };
    socket.on('data', onData).on('close', onClose).write(frame);
  });
}

/**
 * Puts one key.
 * @param {string} url of the member
 * @param {Buffer} data
 * @param {number} attemptMsMax
 * @returns {Write}
 */
export function etcdWrite(url, data, attemptMsMax) {
  const body = { key: btoa('bench'), value: data.toString('base64') };
  return async () => (await askEtcd(`${url}/v3/kv/put`, body, attemptMsMax)) !== null;
}

const agent = new Agent({ keepAlive: true });

/**
 * Calls the HTTP gateway of etcd. Returns null after an error or the timeout.
 * @param {string} url
 * @param {object} body
 * @returns {Promise<unknown>}
 */
export function askEtcd(url, body, attemptMsMax = 1000) {
  return new Promise((resolve) => {
    const options = { method: 'POST', agent, signal: AbortSignal.timeout(attemptMsMax) };
    const call = request(url, options, (response) => {
      json(response).then(
        (reply) => resolve(response.statusCode === 200 ? reply : null),
        () => resolve(null),
      );
    });
    call.on('error', () => resolve(null)).end(JSON.stringify(body));
  });
}
