/** Asks the server on this machine at its client port, which needs no admin server. */

import type { MemberState } from '@meerkat/api';
import { askWord, parseSrvr } from '@meerkat/server/members';
import { Connection } from '../connection/connection.ts';
import { dialOf, type HostAndPort, parseHosts } from '../connection/dial.ts';

/** Returns the state in its answer to `srvr`. @param file the `client.properties` of its tools */
export async function stateAtClientPort(file: string): Promise<MemberState> {
  const { server = '' } = new Connection({ clientConfiguration: file }, { environment: {} });
  const [own] = parseHosts(server) as [HostAndPort];
  const dial = await dialOf(file);
  return parseSrvr(await askWord(dial(own), 'srvr').catch(() => '')).state;
}
