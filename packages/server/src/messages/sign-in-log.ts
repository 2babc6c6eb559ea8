import { type SignInEvents, userName } from '@meerkat/engine';
import { isLoopback } from '../base/loopback.ts';
import type { Log } from '../logging/log.ts';

/** Writes sign-ins to the log and the audit log. */
export function logSignIns(log: Log): SignInEvents {
  let hasWarnedOfClearText = false;
  return {
    onSignIn(client, id, isSuperuser) {
      const { address } = client;
      const details = { scheme: id.scheme, id: userName(id) };
      // Every client can make up digest ids, at any rate.
      const level = id.scheme === 'digest' && !isSuperuser ? 'debug' : 'info';
      log[level](isSuperuser ? 'superuser signed in' : 'client signed in', { ...details, address });
      if (
        id.scheme === 'digest' &&
        !client.secure &&
        !hasWarnedOfClearText &&
        !isLoopback(address)
      ) {
        hasWarnedOfClearText = true;
        log.warn(
          'a client has sent its digest password in clear text; let clients use TLS, see docs/tls.md',
          { address },
        );
      }
      log.audit?.record('sign-ins', { operation: 'signIn', result: 'success', client, details });
    },
    onSignInFailed(client, scheme, reason) {
      const details = scheme === null ? { reason } : { scheme, reason };
      log.audit?.record('failed-sign-ins', {
        operation: 'signIn',
        result: 'failure',
        client,
        details,
      });
    },
    onRefused(client, reason) {
      const event = { operation: 'connect', client, details: { reason } };
      log.audit?.record('refused-connections', { ...event, result: 'failure' });
    },
  };
}
