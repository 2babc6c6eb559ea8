import { AnySession, type Contender, LockList, ServerLabel } from '@meerkat/api';
import type { ConnectedState } from '@meerkat/client';
import { hex, shellLimits } from '@meerkat/shell';
import { AdminClient, AdminError } from '../../../status/admin-client.ts';
import { adminOrigin } from '../../../status/options.ts';
import { type Report, sessionReport, sessionsReport } from '../../../status/reports.ts';

/** The questions of the shell to the HTTP API. */
export interface AdminServer {
  readonly label: ServerLabel;
  /** The holders and waiters of all locks that the API shows. */
  contenders(): Promise<Contender[]>;
  sessions(isEnded: boolean): Promise<Report>;
  session(id: string): Promise<Report>;
}

/**
 * Tries `givenUrl`, or else the usual port on the host of a connection. The server must know the
 * shell's session: the port may belong to another cluster. Returns the reason of a failure.
 */
export async function findAdminServer(
  { server, sessionId }: ConnectedState,
  givenUrl: string | undefined = process.env.MEERKAT_ADMIN_URL || undefined,
): Promise<AdminServer | string> {
  const url = adminOrigin(givenUrl ?? server.replace(/:\d+$/, ''));
  if (url === undefined) return `${givenUrl ?? server} is not the address of an admin server.`;
  // A guessed port gets no password.
  const api = new AdminClient({ url, auth: (givenUrl && process.env.MEERKAT_AUTH) || undefined });
  const limit = shellLimits.rowsMax;
  try {
    const label = await api.get('/server', ServerLabel);
    await api.get(`/sessions/${hex(sessionId)}`, AnySession);
    return {
      label,
      async contenders() {
        const { locks } = await api.get('/locks', LockList, { limit });
        return locks.flatMap(({ holders, waiters }) => [...holders, ...waiters]);
      },
      sessions: (isEnded) => sessionsReport(api, { limit, ...(isEnded && { ended: true }) }),
      session: (id) => sessionReport(api, id, {}),
    };
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    return error.code === 'UNKNOWNSESSION'
      ? `${url} does not know the shell's session.`
      : error.message;
  }
}
