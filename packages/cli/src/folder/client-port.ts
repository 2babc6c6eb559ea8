/** Asks the server on this machine at its client port, which needs no admin server. */

import type { MemberState } from '@meerkat/api';
import { askWord, parseSrvr } from '@meerkat/server/members';
import { dialOf, type HostAndPort, parseHosts } from '../base/dial.ts';
import type { Connection } from '../target/connection.ts';

/** Returns the state in its answer to `srvr`. */
export async function stateAtClientPort({ server = '', file }: Connection): Promise<MemberState> {
  const [own] = parseHosts(server) as [HostAndPort];
  const dial = await dialOf(file);
  return parseSrvr(await askWord(dial(own), 'srvr').catch(() => '')).state;
}
