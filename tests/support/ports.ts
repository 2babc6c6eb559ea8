import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';

/*
 * Each process takes its ports from blocks of its own. It holds a block by listening on the block's
 * first port until it exits, so the kernel keeps other test processes out, also those of other
 * clones. The blocks are below the ephemeral ports, so no outgoing connection takes a port between
 * its choice and the start of its server.
 */
const firstPort = 10_000;
const blockSize = 100;
const blockCount = 200;

let nextPort = 0;
let endPort = 0;
let lastChoice: Promise<unknown> = Promise.resolve();

/** Returns a port that is free on `host`, and a different one for each call. */
export function freePort(host = '127.0.0.1'): Promise<number> {
  const choice = lastChoice.then(() => choosePort(host));
  lastChoice = choice.catch(() => {});
  return choice;
}

/** Makes a server listen on a port of 127.0.0.1 that the system chooses, and returns the port. */
export async function listenOnLoopback(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Whether a port of 127.0.0.1 accepts connections. */
export function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

async function choosePort(host: string): Promise<number> {
  for (;;) {
    if (nextPort === endPort) await takeBlock();
    const port = nextPort++;
    // Programs other than tests may listen anywhere.
    const probe = await listen(port, host);
    if (probe !== undefined) return new Promise((resolve) => probe.close(() => resolve(port)));
  }
}

/** The options of a test that uses more of 127.0.0.0/8 than 127.0.0.1, which is all macOS has. */
export const withLoopbackRange: { readonly skip: string | false } = {
  skip: !['linux', 'win32'].includes(process.platform) && 'needs 127.0.0.2 and further addresses',
};

async function takeBlock(): Promise<void> {
  for (let attempt = 0; attempt < blockCount; attempt++) {
    const port = firstPort + ((process.pid + attempt) % blockCount) * blockSize;
    const holder = await listen(port, '127.0.0.1');
    if (holder === undefined) continue;
    holder.unref();
    [nextPort, endPort] = [port + 1, port + blockSize];
    return;
  }
  throw new Error(`Cannot choose a port: all ${blockCount} blocks from ${firstPort} are in use`);
}

/** Resolves to undefined if the port is in use. */
function listen(port: number, host: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error),
    );
    server.listen(port, host, () => resolve(server));
  });
}
