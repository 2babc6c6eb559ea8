import type { Cluster } from '@meerkat/api';
import { ArchiveError } from '@meerkat/archive';
import { AdminClient, explained, isAbsence } from '../admin/admin-client.ts';
import { type FoundTarget, findTarget, Members } from '../admin/members.ts';
import { cliLimits } from '../base/limits.ts';
import type { Connection } from '../target/connection.ts';
import type { ConnectionOptions } from '../target/connection-options.ts';

/** The admin servers that `history` and `undo` ask. Each member keeps another part of the past. */
export class PastMembers {
  /** Begins with a member that serves, and asks the next if one is absent. */
  readonly client: AdminClient;
  readonly #members: Members;
  readonly #target: FoundTarget;
  #others: Promise<AdminClient[]> | undefined;

  private constructor(members: Members, target: FoundTarget) {
    this.#members = members;
    this.#target = target;
    this.client = this.#clientOf([members.chosen.url, ...target.urls]);
  }

  /** @throws AdminError, or ArchiveError if the answer may be that of another ensemble */
  static async find(options: ConnectionOptions): Promise<PastMembers> {
    // A member that hangs must not take the long time limit of a search.
    const target = await findTarget({ ...options, timeout: cliLimits.connectTimeoutMs / 1000 });
    const members = await Members.ask(target);
    if (isNamedEnsemble(members.cluster, target.connection))
      return new PastMembers(members, target);
    throw new ArchiveError(
      `${members.chosen.url} may belong to another ensemble than ${target.connection.server}: its members have other client ports. Name the admin server with --url.`,
    );
  }

  /** The admin servers that the command names, whichever of them answers. */
  get urls(): readonly string[] {
    return this.#target.urls;
  }

  /** Whether the ensemble has members that the command does not name. */
  get hasUnnamed(): boolean {
    const hosts = new Set(this.urls.map((url) => new URL(url).host));
    return hosts.size < this.#members.cluster.members.length;
  }

  /** Returns a client for each further member that serves. */
  others(): Promise<AdminClient[]> {
    const { connection } = this.#target;
    this.#others ??= this.#members
      .others()
      .then((answers) =>
        answers.flatMap(({ url, cluster }) =>
          isNamedEnsemble(cluster, connection) ? this.#clientOf([url]) : [],
        ),
      );
    return this.#others;
  }

  #clientOf(urls: readonly string[]): AdminClient {
    return new AdminClient({ ...this.#target, urls, timeoutMs: cliLimits.pastTimeoutMs });
  }
}

/** Throws the failure of `history` or `undo`, with the advice of a failed request. */
export function failWithAdvice(error: unknown): never {
  const failure = explained(error);
  if (isAbsence(error) && failure instanceof Error)
    failure.message += ' Or pass --source with a zoo.cfg or a store.';
  throw failure;
}

/** Port 8080 is only a guess from the client addresses, and may belong to another ensemble. */
function isNamedEnsemble({ members }: Cluster, connection: Connection): boolean {
  if (connection.hasAdminUrls) return true;
  const { server } = connection;
  const portOf = (address: string): string => /:(\d+)\s*$/.exec(address)?.[1] ?? '2181';
  const ports = members.flatMap(({ address }) => (address === null ? [] : portOf(address)));
  if (server === undefined || ports.length === 0) return true;
  return server.split(',').some((address) => ports.includes(portOf(address)));
}
