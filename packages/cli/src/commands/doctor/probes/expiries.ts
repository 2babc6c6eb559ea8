import { type EndedSession, EndedSessionList } from '@meerkat/api';
import { AdminClient, AdminError, type AdminTarget } from '../../../admin/admin-client.ts';
import { isLoopbackUrl } from '../../../admin/admin-origin.ts';
import { memberCheck } from '../../../lookup/same-ensemble.ts';
import type { Target } from '../../../lookup/target.ts';
import { probeLimits } from './limits.ts';
import type { MemberAnswers } from './member.ts';

/** The end of a session, with the evidence of one member. */
export type Expiry = Pick<
  EndedSession,
  'id' | 'endedAtMs' | 'timeoutMs' | 'stalledMs' | 'wasConnected' | 'disconnection'
>;

/** The ways to the admin servers. */
export interface Admins {
  /** Those that the command names, with its credential. */
  readonly named: AdminTarget | null;
  /** @param member the client address of the member that is expected there */
  readonly at: (urls: string[], member: string | null) => AdminTarget;
}

/**
 * @param own the address of the examined member. The others may be from a reply, and get no session
 * @param isNamed whether the target has admin servers of this ensemble
 * @param areHostsConfigured whether the names of the members come from a zoo.cfg, not from a reply
 */
export function adminsOf(
  target: Target,
  own: string | null,
  isNamed: boolean,
  areHostsConfigured: boolean,
): Admins {
  const { tls } = target;
  const checked = (server: string | null | undefined) =>
    server ? { check: memberCheck(target, 'stated', true, server) } : {};
  const ownCheck = checked(own);
  return {
    named: isNamed
      ? { urls: target.adminUrls(), tls, auth: target.auth, ...checked(target.source?.server) }
      : null,
    at: (urls, member) => {
      const maySend = urls.every((url) => maySignIn(url, areHostsConfigured));
      return {
        urls,
        tls,
        auth: maySend ? process.env.MEERKAT_AUTH : undefined,
        ...(member === own && ownCheck),
      };
    },
  };
}

/** Returns the expiries that members remember, or the reason why none has listed them. */
export async function probeExpiries(
  members: readonly MemberAnswers[],
  { named, at }: Admins,
): Promise<Expiry[] | string> {
  const answers = await Promise.all(
    members.flatMap(({ adminUrl, address }) => (adminUrl ? ask(at([adminUrl], address)) : [])),
  );
  const isUnanswered = answers.every((answer) => typeof answer === 'string');
  if (isUnanswered && named !== null) return ask(named);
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
