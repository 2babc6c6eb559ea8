/** Finds out whether the ACL of /zookeeper/config lets every client reconfigure. */
import { resolvePoint, subtreeAt } from '@meerkat/archive';
import { errorText, Perms } from '@meerkat/protocol';
import { memberChangeLimits } from '../../base/limits.ts';
import { toolsIn } from '../../folder/local-server.ts';
import { withSession } from '../../folder/with-session.ts';
import { openSource } from '../../past/open-source.ts';

const path = '/zookeeper/config';

type Entries = readonly { readonly scheme: string; readonly perms: number }[];

/**
 * Asks the ensemble. If no member tells, it reads the data of the one on this machine.
 *
 * @param clientFile a `client.properties` with all members
 * @param memberFile the zoo.cfg with which this member has run
 * @throws Error when neither works
 */
export async function isConfigWritable(clientFile: string, memberFile: string): Promise<boolean> {
  const acl = await askedAcl(clientFile)
    .catch(() => storedAcl(memberFile))
    .catch((error: unknown) => {
      throw new Error(
        `Cannot check the ACL of ${path}, which alone protects reconfig: no member tells it, and the data here cannot be read. Start the other members, or pass --open-reconfig.\n${errorText(error)}`,
      );
    });
  return acl.some(
    ({ scheme, perms }) => scheme === 'world' && (perms & (Perms.write | Perms.admin)) !== 0,
  );
}

async function askedAcl(clientFile: string): Promise<Entries> {
  const tools = toolsIn(clientFile);
  const options = {
    ...tools.clientOptions(),
    connectTimeoutMs: memberChangeLimits.recordTimeoutMs,
  };
  return (await withSession(tools.server ?? '', options, (zk) => zk.getAcl(path))).acl;
}

async function storedAcl(file: string): Promise<Entries> {
  const source = await openSource(file);
  const { zxid } = await resolvePoint(source, { kind: 'latest' });
  // The data of ZooKeeper 3.4 lacks the znode, and the server then creates it read-only.
  const znode = (await subtreeAt(source, path, zxid, { depth: 0 })).get(path);
  return znode?.acl.map(({ id, perms }) => ({ scheme: id.scheme, perms })) ?? [];
}
