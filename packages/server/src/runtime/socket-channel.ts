import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { getSystemErrorName } from 'node:util';
import { isMainThread } from 'node:worker_threads';
import { withSocketPath } from '../base/socket-path.ts';
import type { StreamHandle } from './static-buffer-socket.ts';

/**
 * Passes sockets to another thread in the way in which Node passes them to child processes: as
 * descriptors over a Unix socket, one with each byte. This needs undocumented parts of Node, so a
 * new channel first passes a descriptor as a test.
 *
 * A channel is never closed. Node cannot accept a connection as a handle that passes descriptors,
 * so two handles share one descriptor. The second to close it could hit a file that has received
 * the same number in between, such as the transaction log.
 */
export class SocketChannel {
  readonly #pipe = createPipe();
  readonly #WriteWrap = binding('stream_wrap').WriteWrap;
  readonly #onError: (error: Error) => void;

  /**
   * Waits for a thread to connect, in a temporary directory that only this user can enter.
   *
   * @param start starts the thread, which calls `receiveSockets` with the path
   * @param failure ends the wait; aborted here when a socket cannot be passed
   */
  static async open(
    start: (path: string) => void,
    failure: AbortController,
  ): Promise<SocketChannel> {
    if (process.platform === 'win32') throw new Error('Windows cannot pass sockets to threads');
    // The end of a worker closes all its handles, and so the shared descriptor twice.
    if (!isMainThread) throw new Error('the server itself runs in a worker thread');
    const directory = mkdtempSync(`${tmpdir()}/meerkat-`);
    const channel = await withSocketPath(directory, 'io', async (path) => {
      const server = createServer({ pauseOnConnect: true }).listen({ path, exclusive: true });
      try {
        await once(server, 'listening');
        start(path);
        const [socket] = (await once(server, 'connection', { signal: failure.signal })) as [Socket];
        return new SocketChannel(handleOf(socket.unref()), (error) => failure.abort(error));
      } finally {
        server.close();
      }
    }).finally(() => rmSync(directory, { recursive: true, force: true }));
    if (channel === false) throw new Error(`the path ${directory} is too long for a socket`);
    return channel;
  }

  private constructor(accepted: Handle | undefined, onError: (error: Error) => void) {
    // Without a descriptor, `open` would take the standard input.
    if (typeof accepted?.fd !== 'number' || typeof accepted.readStop !== 'function') {
      throw new Error(`Node.js ${process.version} lacks a private part that Meerkat uses`);
    }
    this.#onError = onError;
    check('open', this.#pipe.open(accepted.fd));
    this.#pipe.unref();
    this.#write(accepted, () => {});
  }

  /** Passes an open socket without buffered bytes, and closes this thread's descriptor of it. */
  pass(socket: Socket): void {
    const handle = handleOf(socket);
    handle.readStop();
    this.#write(handle, () => socket.destroy());
  }

  /**
   * Passes a second descriptor of a socket. This thread must not use its own meanwhile.
   *
   * @param onDone called later, also after a failure. The socket must stay open until then: a write
   * that waits in a full channel points to the memory of its handle.
   */
  lend(socket: Socket, onDone: () => void): void {
    this.#write(handleOf(socket), onDone);
  }

  #write(handle: Handle, onDone: () => void): void {
    const request = new this.#WriteWrap();
    request.oncomplete = (status) => {
      onDone();
      if (status !== 0) this.#onError(channelError('write', status));
    };
    const status = this.#pipe.writeUtf8String(request, '.', handle);
    if (status !== 0) process.nextTick(request.oncomplete, status);
  }
}

/**
 * Connects to a channel. Its errors are uncaught exceptions, which end the thread.
 *
 * @param onReady called when the test has succeeded
 * @param onSocket receives the sockets in order; null if no descriptor was free for one
 */
export function receiveSockets(
  path: string,
  onReady: () => void,
  onSocket: (handle: StreamHandle | null) => void,
): void {
  const { streamBaseState, kReadBytesOrError } = binding('stream_wrap');
  const pipe = createPipe();
  // libuv reads on only after a read that has filled the buffer. With a larger one, a busy thread
  // would get one socket in each turn of its loop.
  pipe.useUserBuffer?.(oneByte);
  let isTested = false;
  pipe.onread = () => {
    const count = streamBaseState[kReadBytesOrError] ?? 0;
    if (count === 0) return;
    check('read', count);
    const handle = pipe.pendingHandle ?? null;
    pipe.pendingHandle = null;
    // A socket must never be taken for that of another client.
    if (count > 1) throw new Error('several sockets have arrived in one read');
    if (isTested) return onSocket(handle);
    if (handle === null) throw new Error('the test socket has not arrived');
    handle.close();
    isTested = true;
    onReady();
  };
  const request = new (binding('pipe_wrap').PipeConnectWrap)();
  request.oncomplete = (status) => {
    check('connect', status);
    check('read', pipe.readStart());
  };
  check('connect', pipe.connect(request, path));
}

/** Node keeps only the address of this memory. */
const oneByte = new Uint8Array(new ArrayBuffer(1));

interface Handle extends StreamHandle {
  readonly fd: number;
  readStart(): number;
  readStop(): number;
  unref(): void;
  close(): void;
}

interface Pipe extends Handle {
  pendingHandle?: Handle | null;
  onread: () => void;
  open(descriptor: number): number;
  connect(request: Request, path: string): number;
  writeUtf8String(request: Request, text: string, handle: Handle): number;
}

interface Request {
  oncomplete: (status: number) => void;
}

interface Bindings {
  pipe_wrap: {
    Pipe: new (type: number) => Pipe;
    PipeConnectWrap: new () => Request;
    constants: { IPC: number };
  };
  stream_wrap: {
    WriteWrap: new () => Request;
    streamBaseState: Int32Array;
    kReadBytesOrError: number;
  };
}

function binding<Name extends keyof Bindings>(name: Name): Bindings[Name] {
  return (process as unknown as { binding(name: Name): Bindings[Name] }).binding(name);
}

function createPipe(): Pipe {
  const { Pipe, constants } = binding('pipe_wrap');
  return new Pipe(constants.IPC);
}

function handleOf(socket: Socket): Handle {
  return (socket as unknown as { _handle: Handle })._handle;
}

function check(call: string, status: number): void {
  if (status < 0) throw channelError(call, status);
}

function channelError(call: string, status: number): Error {
  return new Error(`${call} on the channel for sockets has failed: ${getSystemErrorName(status)}`);
}
