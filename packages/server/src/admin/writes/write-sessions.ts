import { ConnectionLossError, nodePorts, ZooKeeper } from '@meerkat/client';
import type { FastifyRequest } from 'fastify';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Visitor } from '../base/visitor.ts';
import type { Admin } from '../channel/admin.ts';
import type { Identities } from '../identity/identities.ts';
import { ThreadTransport } from './thread-transport.ts';
import { writeError } from './write-errors.ts';

/**
 * Gives each request that writes a session of its own. The engine treats it like that of any
 * client: it checks the credential, ACLs, quotas and limits, and writes the audit log.
 */
export class WriteSessions {
  readonly #admin: Admin;
  readonly #identities: Identities;

  constructor(admin: Admin, identities: Identities) {
    this.#admin = admin;
    this.#identities = identities;
  }

  /**
   * Opens a session, runs `work`, and closes the session. The request must have passed
   * `requireWriter`. No write is ever sent twice.
   *
   * @param request null for a write of the server itself, as a superuser
   * @throws ApiError for the errors of the client
   */
  async run<Result>(
    request: FastifyRequest | null,
    work: (zk: ZooKeeper) => Promise<Result>,
  ): Promise<Result> {
    const credential = request && this.#identities.credentialOf(request);
    return runSession(this.#admin, request?.visitor ?? null, credential, work);
  }
}

/** See `WriteSessions.run`. @param visitor null for the server itself */
export async function runSession<Result>(
  admin: Admin,
  visitor: Visitor | null,
  credential: ReturnType<Identities['credentialOf']>,
  work: (zk: ZooKeeper) => Promise<Result>,
): Promise<Result> {
  const transport = new ThreadTransport(admin.main, visitor);
  const options = {
    auth: credential === null ? [] : [credential],
    requestBytesMax: admin.settings.frameBytesMax,
    requestTimeoutMs: adminLimits.writeTimeoutMs,
  };
  const { clock, random } = nodePorts;
  let zk: ZooKeeper | undefined;
  try {
    zk = new ZooKeeper('localhost', options, { transport, clock, random });
    await zk.connected({ signal: transport.lost, timeoutMs: adminLimits.writeTimeoutMs });
    return await work(zk);
  } catch (error) {
    const isRefused = error === transport.lost.reason && !(error instanceof ApiError);
    throw writeError(isRefused ? sessionRefused() : error);
  } finally {
    await zk?.close();
  }
}

function sessionRefused(): ConnectionLossError {
  const message = 'Cannot write: the server has refused a session, see its log';
  return new ConnectionLossError({ message, neverSent: true });
}
