import { type RuleBody, type Session, SessionList } from '@meerkat/api';
import { completeCommands } from '../base/command-line.ts';
import { cliLimits } from '../base/limits.ts';
import { joinBlocks } from '../base/terminal/prose.ts';
import type { Display } from '../base/terminal/table.ts';
import type { AdminClient } from './admin-client.ts';
import { noAnswer } from './members.ts';
import { omittedLines, sessionTable } from './session-lines.ts';

/** Returns the sessions that a rule would meet. A member that does not list them is no failure. */
export async function sessionsMetBy(
  admin: AdminClient,
  { client }: Pick<RuleBody, 'client'>,
): Promise<Session[]> {
  const network = /^ip:(.*)/.exec(client)?.[1];
  // The filters of the route look for a text, so they can only narrow the list.
  const address = network !== undefined && /^[\d.]+$/.test(network) ? network : undefined;
  const filter = network === undefined ? { user: client } : { address };
  const list = await admin
    .get('/sessions', SessionList, { ...filter, limit: cliLimits.searchedSessionsMax })
    .catch(noAnswer);
  // Imported here, because the engine would slow down the start of all reports.
  const { addressMatches } = await import('@meerkat/engine');
  const isMet = ({ address, users }: Session): boolean =>
    network === undefined
      ? users.includes(client)
      : address !== null && addressMatches(address, network);
  return (list?.sessions ?? []).filter((each) => each.state === 'connected' && isMet(each));
}

/**
 * Returns a table of the first sessions, those with most ephemerals first, since locks are such.
 */
export function metSessionLines(sessions: readonly Session[], display: Display): string[] {
  if (sessions.length === 0) return [];
  const shown = sessions
    .toSorted((a, b) => b.ephemerals - a.ephemerals)
    .slice(0, cliLimits.listedSessionsMax);
  return joinBlocks(
    [...sessionTable(shown, display), ...omittedLines(sessions.length - shown.length, display)],
    [completeCommands('To see the ephemerals and locks of one: `meerkat sessions <id>`')],
  );
}
