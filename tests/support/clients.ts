import { createHash } from 'node:crypto';
import { type ConnectOptions, connect, type ZooKeeper } from '@meerkat/client';
import type { ServerProcess } from './server-process.ts';

/** A server or an ensemble, with what a client needs to get in. */
export interface Servers {
  readonly connectString: string;
  readonly clientOptions?: ConnectOptions;
}

/** Runs `use` with a new session, and closes it afterwards. */
export async function withClient<T>(
  { connectString, clientOptions }: Servers,
  use: (zk: ZooKeeper) => Promise<T>,
  options: ConnectOptions = {},
): Promise<T> {
  const zk = await connect(connectString, { ...clientOptions, ...options });
  try {
    return await use(zk);
  } finally {
    await zk.close();
  }
}

/**
 * Runs `use` with `count` connected clients and closes them afterwards. Their session timeout is
 * long enough for a restart of the server on a busy machine.
 */
export async function withClients<T>(
  server: ServerProcess,
  count: number,
  use: (...clients: ZooKeeper[]) => Promise<T>,
): Promise<T> {
  const clients = await Promise.all(
    Array.from({ length: count }, () =>
      connect(server.connectString, { sessionTimeoutMs: 30_000 }),
    ),
  );
  try {
    return await use(...clients);
  } finally {
    await Promise.all(clients.map((zk) => zk.close()));
  }
}

/** Returns the id that `user:password` proves. */
export function digestId(credential: string, hash = 'sha1'): string {
  return `${credential.split(':')[0]}:${createHash(hash).update(credential).digest('base64')}`;
}
