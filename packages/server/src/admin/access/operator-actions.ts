import { publicId } from '@meerkat/engine';
import { Perms } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import type { Visitor } from '../base/visitor.ts';
import type { AdminContext } from './admin-context.ts';
import { isSuperuser } from './visitor-access.ts';

/**
 * Checks that the ACL of `/` gives a visitor all permissions by name. Java also accepts
 * `world:anyone`, so that any made-up password downloads or replaces a database with an open root.
 * As in Java, the address and the certificate count only if the request names their scheme, so that
 * they do not hide a wrong password.
 *
 * @throws ApiError
 */
export function requireOperator(context: AdminContext, visitor: Visitor, command: string): void {
  const ids = visitor.ids.filter(
    ({ scheme }) => scheme === visitor.scheme || (scheme !== 'ip' && scheme !== 'x509'),
  );
  if (context.access.isGrantedByName(visitor, Perms.all, ids)) return;
  auditCommand(context, visitor, command, 'failure');
  throw new ApiError(
    'NOAUTH',
    `${command} needs all permissions on /, and world:anyone does not count.`,
    'Check the password of the superuser, or of a user that the ACL of / names. For an address or a certificate, send "Authorization: ip" or "Authorization: x509".',
  );
}

/**
 * Checks that an operator may have the whole database, or replace it. The ACL of `/` says nothing
 * about other znodes, and every client can add itself to it while it is open.
 *
 * @throws ApiError
 */
export function requireAllZnodes(context: AdminContext, visitor: Visitor, command: string): void {
  const withHashes = true;
  if (context.access.mayReadAll(visitor, withHashes)) return;
  auditCommand(context, visitor, command, 'failure');
  throw new ApiError(
    'NOAUTH',
    `${command} concerns all znodes and their ACLs, and some of them may be closed to you.`,
    'Sign in as a superuser. An ensemble without one gets it from DigestAuthenticationProvider.superDigest, or from meerkat adopt.',
  );
}

/**
 * Returns the name of a superuser.
 *
 * @param action what the command does, as in "step down"
 * @throws ApiError for any other visitor
 */
export function requireSuperuser(
  context: AdminContext,
  visitor: Visitor,
  command: string,
  action: string,
): string {
  const id = visitor.ids.findLast(({ scheme }) => scheme !== 'ip' && scheme !== 'super');
  const name = id && `${id.scheme}:${publicId(context.replica.state.schemes, id).id}`;
  const refusal = context.access.refusalOf(visitor);
  if (refusal === null && isSuperuser(visitor)) return name ?? visitor.address;
  auditCommand(context, visitor, command, 'failure');
  throw (
    refusal ??
    new ApiError(
      name === undefined ? 'NOTSIGNEDIN' : 'NOAUTH',
      `Cannot ${action}: only a superuser may, and ${name === undefined ? 'you are not signed in' : `${name} is none`}.`,
      'Sign in with the password of DigestAuthenticationProvider.superDigest, or as X509AuthenticationProvider.superUser: the user admin of meerkat init. An ensemble without a superuser gets one from meerkat adopt.',
    )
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
  { address, port, secure, ids }: Visitor,
  command: string,
  result: 'success' | 'failure',
): void {
  log.audit?.record('admin', {
    operation: 'adminCommand',
    result,
    client: { address, port, secure, authIds: ids, session: null },
    isLimited: result === 'failure',
    details: { command },
  });
}
