/** Asks the server on this machine at its client port, which needs no admin server. */

import { isServing } from '@meerkat/api/text';
import { connect } from '@meerkat/client';
import { Perms } from '@meerkat/protocol';
import { askWord, parseSrvr } from '@meerkat/server/members';
import { memberChangeLimits } from '../base/limits.ts';
import { poll } from '../base/poll.ts';
import { Connection } from '../connection/connection.ts';
import { dialOf, type HostAndPort, parseHosts } from '../connection/dial.ts';
import { isActive } from '../service/service.ts';

/**
 * Does the work of `LocalServer.untilStarted`.
 *
 * @param file the `client.properties` of its tools
 */
export async function untilStarted(
  file: string,
  waitMs: number,
  mustServe: boolean,
): Promise<string | null> {
  const [own] = parseHosts(connectionOf(file).server ?? '') as [HostAndPort];
  const dial = await dialOf(file);
  const failure = (what: string): Error =>
    new Error(`The member is set up, but ${what}. ${logAdvice}`);
  const hasState = (isWanted: typeof isServing) => async (): Promise<boolean> => {
    if (!isActive()) throw failure('its server has exited');
    return isWanted(parseSrvr(await askWord(dial(own), 'srvr').catch(() => '')).state);
  };
  if (!(await poll(waitMs, hasState(mustServe ? isServing : (state) => state !== 'unreachable')))) {
    throw failure(`does not serve after ${waitMs / 1000} s`);
  }
  const serves = await poll(memberChangeLimits.joinMs, hasState(isServing));
  return serves ? null : `It does not serve yet. ${logAdvice}`;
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

const logAdvice = 'Read its log: journalctl -u meerkat -n 20';
