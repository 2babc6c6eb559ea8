/** Asks the server on this machine at its client port, which needs no admin server. */

import type { MemberState } from '@meerkat/api';
import { connect } from '@meerkat/client';
import { Perms } from '@meerkat/protocol';
import { askWord, parseSrvr } from '@meerkat/server/members';
import { memberChangeLimits } from '../base/limits.ts';
import { Connection } from '../connection/connection.ts';
import { dialOf, type HostAndPort, parseHosts } from '../connection/dial.ts';

/** Returns the state in its answer to `srvr`. @param file the `client.properties` of its tools */
export async function stateAtClientPort(file: string): Promise<MemberState> {
  const [own] = parseHosts(connectionOf(file).server ?? '') as [HostAndPort];
  const dial = await dialOf(file);
  return parseSrvr(await askWord(dial(own), 'srvr').catch(() => '')).state;
}

/** Whether the ACL of /zookeeper/config lets every client reconfigure; false without an answer. */
export async function isConfigWritable(file: string): Promise<boolean> {
  const connection = connectionOf(file);
  const options = {
    ...connection.clientOptions(),
    connectTimeoutMs: memberChangeLimits.recordTimeoutMs,
  };
  const zk = await connect(connection.server ?? '', options).catch(() => null);
  if (zk === null) return false;
  try {
    const { acl } = await zk.getAcl('/zookeeper/config');
    return acl.some(
      ({ scheme, perms }) => scheme === 'world' && (perms & (Perms.write | Perms.admin)) !== 0,
    );
  } catch {
    return false;
  } finally {
    await zk.close();
  }
}

function connectionOf(clientConfiguration: string): Connection {
  return new Connection({ clientConfiguration }, { environment: {} });
}
