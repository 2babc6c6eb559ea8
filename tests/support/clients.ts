import { connect, type ZooKeeper } from '@meerkat/client';
import type { ServerProcess } from '../harness/server-process.ts';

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
