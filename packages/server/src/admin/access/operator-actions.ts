import { Perms } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import type { Visitor } from '../base/visitor.ts';
import type { AdminContext } from './admin-context.ts';

/**
 * Checks that the ACL of `/` gives a visitor all permissions by name. Java also accepts
 * `world:anyone`, so that any made-up password downloads or replaces a database with an open root.
 *
 * @throws ApiError
 */
export function requireOperator(context: AdminContext, visitor: Visitor, command: string): void {
  if (context.access.isGrantedByName(visitor, Perms.all)) return;
  auditCommand(context, visitor, command, 'failure');
  throw new ApiError(
    'NOAUTH',
    `${command} needs all permissions on /, and world:anyone does not count.`,
    'Use the credential of the superuser, or of a user that the ACL of / names.',
  );
}

/** @throws ApiError unless the server serves clients */
export function requireServing({ view }: AdminContext): void {
  if (view.serving) return;
  throw new ApiError(
    'NOTSERVING',
    'The server does not serve clients.',
    'Try again when /health/ready answers with 200.',
  );
}

/** Records a command that changes something in the audit log. */
export function auditCommand(
  { log }: AdminContext,
  { ids, ...peer }: Visitor,
  command: string,
  result: 'success' | 'failure',
): void {
  log.audit?.record('admin', {
    operation: 'adminCommand',
    result,
    client: { ...peer, authIds: ids, session: null },
    isLimited: result === 'failure',
    details: { command },
  });
}
