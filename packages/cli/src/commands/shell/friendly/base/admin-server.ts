import { AnySession, type Contender, LockList, ServerLabel } from '@meerkat/api';
import type { ConnectedState } from '@meerkat/client';
import { CliError, hex, shellLimits } from '@meerkat/shell';
import { AdminClient, AdminError } from '../../../../admin/admin-client.ts';
import type { Report } from '../../../../admin/print-report.ts';
import { sessionReport, sessionsReport } from '../../../../admin/reports.ts';
import type { Target } from '../../../../lookup/target.ts';

/** The questions of the shell to the HTTP API. */
export interface AdminServer {
  readonly label: ServerLabel;
  /** The holders and waiters of all locks that the API shows. */
  contenders(): Promise<Contender[]>;
  sessions(isEnded: boolean): Promise<Report>;
  session(id: string): Promise<Report>;
}

/**
 * Tries `givenUrl`, or else the admin port of the connected member. The server must know the
 * shell's session: the port may belong to another cluster. Returns the reason of a failure.
 */
export async function findAdminServer(
  { server, sessionId }: ConnectedState,
  connection: Target,
  givenUrl: string | undefined = process.env.MEERKAT_ADMIN_URL || undefined,
): Promise<AdminServer | string> {
  const limit = shellLimits.rowsMax;
  try {
    const urls =
      givenUrl === undefined
        ? connection.adminUrlsAt(server).flatMap((url) => [url, url.replace('https:', 'http:')])
        : connection.origins(givenUrl);
    // A guessed port may be without TLS, and gets no password.
    const auth = (givenUrl && process.env.MEERKAT_AUTH) || undefined;
    const api = new AdminClient({ urls: [...new Set(urls)], auth, tls: connection.tls });
    const label = await api.get('/server', ServerLabel);
    await api.get(`/sessions/${hex(sessionId)}`, AnySession).catch((error: unknown) => {
      const isUnknown = error instanceof AdminError && error.code === 'UNKNOWNSESSION';
      throw isUnknown ? new CliError(`${api.url} does not know the shell's session.`) : error;
    });
    return {
      label,
      async contenders() {
        const { locks } = await api.get('/locks', LockList, { limit });
        return locks.flatMap(({ holders, waiters }) => [...holders, ...waiters]);
      },
      sessions: (isEnded) => sessionsReport(api, { limit, ...(isEnded && { ended: true }) }),
      session: (id) => sessionReport(api, id),
    };
  } catch (error) {
    if (error instanceof AdminError || error instanceof CliError) return error.message;
    throw error;
  }
}
