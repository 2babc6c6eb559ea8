import { NodeExistsError, type ZooKeeper } from '@meerkat/client/browser';

/**
 * Creates an ephemeral znode unless it exists. Returns whether this session owns it, so a call can
 * be repeated after a lost reply.
 */
export async function claim(zk: ZooKeeper, path: string, data: string): Promise<boolean> {
  const stat = await zk.exists(path);
  if (stat !== null) return stat.ephemeralOwner === zk.sessionId;
  try {
    await zk.create(path, data, { mode: 'ephemeral', parents: 'persistent' });
    return true;
  } catch (error) {
    if (error instanceof NodeExistsError) return false;
    throw error;
  }
}
