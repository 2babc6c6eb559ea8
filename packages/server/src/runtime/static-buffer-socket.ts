import { Socket, type SocketConstructorOpts } from 'node:net';
import type { StreamReceiver } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';

/**
 * The buffer into which all sockets read. Each read is processed before the next one, so one buffer
 * is enough; Node would otherwise allocate 64 KB per read. It is not a `Buffer`, because creating
 * views of a `Buffer` takes several times as long.
 */
const readBuffer: Uint8Array = new Uint8Array(serverLimits.readBufferBytes);

/** The same for decrypted bytes, which arrive while the encrypted ones are still in use. */
const decryptedBuffer: Uint8Array = new Uint8Array(serverLimits.readBufferBytes);

/** The undocumented handle of an accepted socket, which `new Socket` accepts. */
export interface StreamHandle {
  useUserBuffer?: (buffer: Uint8Array) => void;
  reading?: boolean;
}

/** A socket with a reference to its receiver, instead of closures per socket. */
interface ReadingSocket extends Socket {
  _handle: StreamHandle | null;
  receiver?: StreamReceiver | null;
  hasStaticBuffer?: boolean;
}

/**
 * Creates a socket that reads from a handle into the shared buffer. Node has an option for that
 * (`onread`), but a server does not pass it to its sockets.
 */
export function socketOver(handle: StreamHandle): Socket {
  handle.reading = false;
  const options = { handle, onread: { buffer: readBuffer, callback: onBytes } };
  return Object.assign(new Socket(options as SocketConstructorOpts), { hasStaticBuffer: true });
}

/**
 * Makes an existing socket read or decrypt into the shared buffer. Node ignores `onread` for a TLS
 * socket around another socket, so this sets the same private properties. If a version of Node does
 * not have them, the socket stays as it is.
 */
export function shareReadBuffer(socket: Socket): Socket {
  const handle = (socket as ReadingSocket)._handle;
  const symbols = readBufferSymbols(socket);
  if (symbols === null || handle?.useUserBuffer === undefined) return socket;
  const buffer = 'encrypted' in socket ? decryptedBuffer : readBuffer;
  handle.useUserBuffer(buffer);
  return Object.assign(socket, {
    [symbols.buffer]: buffer,
    [symbols.callback]: onBytes,
    hasStaticBuffer: true,
  });
}

/** The keys of the private properties behind `onread`; null if this Node has others. */
export function readBufferSymbols(socket: Socket): { buffer: symbol; callback: symbol } | null {
  const symbols = Object.getOwnPropertySymbols(socket);
  const buffer = symbols.find(({ description }) => description === 'kBuffer');
  const callback = symbols.find(({ description }) => description === 'kBufferCb');
  return buffer === undefined || callback === undefined ? null : { buffer, callback };
}

/** Whether a socket reads into the shared buffer. Others read ahead while they are paused. */
export function usesStaticBuffer(socket: Socket): boolean {
  return (socket as ReadingSocket).hasStaticBuffer === true;
}

/** Starts reading, and passes the events of the socket to a receiver instead of an earlier one. */
export function startReading(socket: Socket, receiver: StreamReceiver): void {
  const { receiver: earlier, hasStaticBuffer } = socket as ReadingSocket;
  if (earlier === undefined) {
    socket.on('error', ignoreError).on('drain', onDrain).on('end', onEnd).on('close', onClose);
    if (hasStaticBuffer !== true) socket.on('data', onData);
  }
  setReceiver(socket, receiver);
  socket.resume();
}

/** Replaces the receiver of a socket; null discards its events. */
export function setReceiver(socket: Socket, receiver: StreamReceiver | null): void {
  (socket as ReadingSocket).receiver = receiver;
  socket.allowHalfOpen = receiver?.onEnd !== undefined;
}

function onBytes(this: ReadingSocket, length: number, bytes: Uint8Array): boolean {
  this.receiver?.onBytes(bytes, length);
  return true;
}

function onData(this: ReadingSocket, bytes: Uint8Array): void {
  this.receiver?.onBytes(bytes, bytes.length);
}

function onDrain(this: ReadingSocket): void {
  this.receiver?.onDrain();
}

function onEnd(this: ReadingSocket): void {
  // Node reads this after the event, and a receiver may have the method only at times.
  this.allowHalfOpen = this.receiver?.onEnd !== undefined;
  this.receiver?.onEnd?.();
}

function onClose(this: ReadingSocket): void {
  this.receiver?.onClose();
}

/** Each error is followed by the event `close`. */
function ignoreError(): void {}
