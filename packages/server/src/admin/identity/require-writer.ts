import type { FastifyRequest } from 'fastify';
import type { Admin } from '../channel/admin.ts';

/**
 * Applies `admin.writes` to a request, and records it in the audit log.
 *
 * @throws ApiError with 401 or 403 if its visitor may not change anything
 */
export function requireWriter(admin: Admin, request: FastifyRequest): Promise<void> {
  const action = `${request.method} ${request.routeOptions.url}`;
  return admin.main.ask('admitWriter', request.visitor, action);
}
