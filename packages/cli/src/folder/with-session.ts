import { type ConnectOptions, connect, type ZooKeeper } from '@meerkat/client';

/** Opens a session for one action. */
export async function withSession<T>(
  server: string,
  options: ConnectOptions,
  action: (zk: ZooKeeper) => Promise<T>,
): Promise<T> {
  const zk = await connect(server, options);
  try {
    return await action(zk);
  } finally {
    await zk.close();
  }
}
