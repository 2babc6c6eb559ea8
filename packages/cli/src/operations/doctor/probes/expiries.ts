import { type EndedSession, EndedSessionList } from '@meerkat/api';
import { AdminClient, AdminError } from '../../../admin/admin-client.ts';
import { probeLimits } from './limits.ts';
import type { MemberAnswers } from './member.ts';

/** The end of a session, with the evidence of one member. */
export type Expiry = Pick<
  EndedSession,
  'id' | 'endedAtMs' | 'timeoutMs' | 'stalledMs' | 'wasConnected' | 'disconnection'
>;

/** Returns the expiries that members remember, or the reason why none has listed them. */
export async function probeExpiries(members: readonly MemberAnswers[]): Promise<Expiry[] | string> {
  const answers = await Promise.all(members.flatMap(({ adminUrl }) => adminUrl ?? []).map(ask));
  const lists = answers.filter((answer) => typeof answer !== 'string');
  return lists.length > 0 ? lists.flat() : (answers[0] ?? 'no admin server of Meerkat is known');
}

async function ask(url: string): Promise<Expiry[] | string> {
  // The operator has not chosen this URL, so the password must not cross a network unencrypted.
  const isPrivate = /^(https:|http:\/\/(localhost|127[\d.]+|\[::1\]):\d+$)/.test(url);
  const auth = isPrivate ? process.env.MEERKAT_AUTH : undefined;
  const client = new AdminClient({ url, auth, timeoutMs: probeLimits.timeoutMs });
  try {
    const query = { ended: true, limit: probeLimits.endedSessionsMax };
    const { sessions } = await client.get('/sessions', EndedSessionList, query);
    return sessions.filter(({ endedBy }) => endedBy === 'timeout');
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    return error.message.replace(/\.$/, '');
  }
}
