/** Asks the server on this machine at its client port, which needs no admin server. */

import type { MemberState } from '@meerkat/api';
import { askWord, parseSrvr } from '@meerkat/server/members';
import type { Connection } from '../connection/connection.ts';
import { dialOf, type HostAndPort, parseHosts } from '../connection/dial.ts';

/** Returns the state in its answer to `srvr`. */
export async function stateAtClientPort({ server = '', file }: Connection): Promise<MemberState> {
  const [own] = parseHosts(server) as [HostAndPort];
  const dial = await dialOf(file);
  return parseSrvr(await askWord(dial(own), 'srvr').catch(() => '')).state;
}
