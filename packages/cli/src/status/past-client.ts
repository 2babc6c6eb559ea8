import { Cluster } from '@meerkat/api';
import { ArchiveError } from '@meerkat/archive';
import { cliLimits } from '../base/limits.ts';
import { Connection } from '../connection/connection.ts';
import type { ConnectionOptions } from '../connection/connection-options.ts';
import { AdminClient, AdminError } from './admin-client.ts';
import { commandHint, targetOf } from './reports.ts';

/**
 * Runs `history` or `undo` against the admin servers of an ensemble.
 *
 * @param work gets a client that begins with a member that answers, and one for each other member
 * @throws ArchiveError with the message and the hint of a failed request
 */
export async function withMembers<Result>(
  options: ConnectionOptions,
  work: (client: AdminClient, others: readonly AdminClient[]) => Promise<Result>,
): Promise<Result> {
  try {
    // A member that hangs must not take the long time limit of a search.
    const target = targetOf({ ...options, timeout: cliLimits.connectTimeoutMs / 1000 });
    const probe = new AdminClient(target);
    requireNamedEnsemble(await probe.get('/cluster', Cluster), probe.url, options);
    const rest = target.urls.filter((url) => url !== probe.url);
    const clientOf = (urls: readonly string[]): AdminClient =>
      new AdminClient({ ...target, urls, timeoutMs: cliLimits.pastTimeoutMs });
    return await work(
      clientOf([probe.url, ...rest]),
      rest.map((url) => clientOf([url])),
    );
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    const files =
      error.code === 'CONNECTIONLOSS' ? ' Or pass --source with a zoo.cfg or a store.' : '';
    throw new ArchiveError(`${error.message}\n${error.hint}${commandHint(error)}${files}`);
  }
}

/** Port 8080 is only a guess from the client addresses, and may belong to another ensemble. */
function requireNamedEnsemble({ members }: Cluster, url: string, options: ConnectionOptions): void {
  const connection = new Connection(options);
  if (connection.hasAdminUrls) return;
  const { server } = connection;
  const portOf = (address: string): string => /:(\d+)\s*$/.exec(address)?.[1] ?? '2181';
  const ports = members.flatMap(({ address }) => (address === null ? [] : portOf(address)));
  if (server === undefined || ports.length === 0) return;
  if (server.split(',').some((address) => ports.includes(portOf(address)))) return;
  throw new ArchiveError(
    `${url} may belong to another ensemble than ${server}: its members have other client ports. Name the admin server with --url.`,
  );
}
