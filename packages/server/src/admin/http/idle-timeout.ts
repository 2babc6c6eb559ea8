import type { FastifyRequest } from 'fastify';
import type { Admin } from '../channel/admin.ts';

/** Keeps the connection open while the server works, which can take minutes. */
export function patiently<Result>(
  { admin, request }: { readonly admin: Admin; readonly request: Pick<FastifyRequest, 'socket'> },
  work: Promise<Result>,
): Promise<Result> {
  request.socket.setTimeout(0);
  return work.finally(() => request.socket.setTimeout(admin.settings.idleTimeoutMs));
}
