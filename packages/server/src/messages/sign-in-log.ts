import type { SessionClient, SignInEvents } from '@meerkat/engine';
import type { Id } from '@meerkat/protocol';
import { serverLimits } from '../base/limits.ts';
import { isLoopback } from '../base/loopback.ts';
import type { Log } from '../logging/log.ts';

/** Writes sign-ins to the log and the audit log. */
export function logSignIns(log: Log, publicId: (id: Id) => Id): SignInEvents {
  const shown = (id: Id): Id => shortenId(publicId(id));
  let hasWarnedOfClearText = false;
  return {
    onSignIn(client, id, isSuperuser) {
      const { address } = client;
      const details = { scheme: id.scheme, id: shown(id).id };
      // Every client can make up digest ids, at any rate.
      const provesNothing = id.scheme === 'digest' && !isSuperuser;
      const level = provesNothing ? 'debug' : 'info';
      log[level](isSuperuser ? 'superuser signed in' : 'client signed in', { ...details, address });
      if (
        id.scheme === 'digest' &&
        !client.secure &&
        !hasWarnedOfClearText &&
        !isLoopback(address)
      ) {
        hasWarnedOfClearText = true;
        log.warn(
          'a client has sent its digest password in clear text; let clients use TLS, see docs/reference/security.md#use-tls-for-clients',
          { address },
        );
      }
      log.audit?.record('sign-ins', {
        operation: 'signIn',
        result: 'success',
        client: shortenClient(client, shown),
        details,
        isLimited: provesNothing && client.mustSignIn === true,
      });
    },
    onSignInFailed(client, scheme, reason) {
      const details = scheme === null ? { reason } : { scheme, reason };
      log.audit?.record('failed-sign-ins', {
        operation: 'signIn',
        result: 'failure',
        client: shortenClient(client, shown),
        details,
      });
    },
    onRefused(client, reason) {
      const event = {
        operation: 'connect',
        client: shortenClient(client, shown),
        details: { reason },
      };
      log.audit?.record('refused-connections', { ...event, result: 'failure' });
    },
  };
}

/**
 * Keeps only the newest digest names. A client can make up kilobytes of them, which the thread that
 * serves all clients would have to escape again for each short auth request.
 */
function shortenClient(
  { address, port, secure, session, authIds }: SessionClient,
  shown: (id: Id) => Id,
): SessionClient {
  const newest = authIds
    .filter(({ scheme }) => scheme === 'digest')
    .slice(-serverLimits.auditDigestNamesMax);
  const kept = authIds.filter((id) => id.scheme !== 'digest' || newest.includes(id));
  return { address, port, secure, session, authIds: kept.map(shown) };
}

function shortenId(id: Id): Id {
  if (id.scheme !== 'digest') return id;
  return { scheme: id.scheme, id: id.id.slice(0, serverLimits.auditDigestNameCharactersMax) };
}
