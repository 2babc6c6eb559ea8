import { type EndedSession, EndedSessionList } from '@meerkat/api';
import type { TlsOptions } from '@meerkat/client';
import { AdminClient, AdminError, type AdminTarget } from '../../../admin/admin-client.ts';
import { isLoopbackUrl } from '../../../admin/admin-origin.ts';
import { probeLimits } from './limits.ts';
import type { MemberAnswers } from './member.ts';

/** The end of a session, with the evidence of one member. */
export type Expiry = Pick<
  EndedSession,
  'id' | 'endedAtMs' | 'timeoutMs' | 'stalledMs' | 'wasConnected' | 'disconnection'
>;

/** The admin servers that a command names, with its credential. */
export type NamedServers = Pick<AdminTarget, 'urls' | 'auth'>;

/**
 * Returns the expiries that members remember, or the reason why none has listed them.
 *
 * @param areHostsConfigured whether the names of the members come from a zoo.cfg, not from a reply
 */
export async function probeExpiries(
  members: readonly MemberAnswers[],
  areHostsConfigured: boolean,
  tls: TlsOptions | undefined,
  named: NamedServers | null,
): Promise<Expiry[] | string> {
  const urls = members.flatMap(({ adminUrl }) => adminUrl ?? []);
  const authFor = (url: string) =>
    maySignIn(url, areHostsConfigured) ? process.env.MEERKAT_AUTH : undefined;
  const answers = await Promise.all(
    urls.map((url) => ask({ urls: [url], auth: authFor(url), tls })),
  );
  const isUnanswered = answers.every((answer) => typeof answer === 'string');
  if (isUnanswered && named !== null) return ask({ ...named, tls });
  const lists = answers.filter((answer) => typeof answer !== 'string');
  return lists.length > 0 ? lists.flat() : (answers[0] ?? 'no admin server of Meerkat is known');
}

/** Whether the operator's password may be sent to a URL that the operator has not typed. */
export function maySignIn(url: string, isHostConfigured: boolean): boolean {
  return isLoopbackUrl(url) || (isHostConfigured && url.startsWith('https:'));
}

/** Returns the answer of an admin server, or the reason why there is none. */
export async function askAdmin<T>(
  target: AdminTarget,
  question: (client: AdminClient) => Promise<T>,
): Promise<T | string> {
  const client = new AdminClient({ ...target, timeoutMs: probeLimits.timeoutMs });
  return question(client).catch((error: unknown) => {
    if (!(error instanceof AdminError)) throw error;
    return error.message.replace(/\.$/, '');
  });
}

function ask(target: AdminTarget): Promise<Expiry[] | string> {
  return askAdmin(target, async (client) => {
    const query = { ended: true, limit: probeLimits.endedSessionsMax };
    const { sessions } = await client.get('/sessions', EndedSessionList, query);
    return sessions.filter(({ endedBy }) => endedBy === 'timeout');
  });
}
