/** Recognises the certificates that an ensemble folder issues. */
import type { X509Certificate } from 'node:crypto';

/** The subject of the superuser of `meerkat init`, and of the tools of its members. */
const superuserSubject = 'CN=admin';

/**
 * Whether the clients of a server are the users of `meerkat init`. The answer comes from the files
 * that admit these users, so it needs no setting, and does not go back or get lost with the data.
 *
 * @param trusted the authorities of the client port
 * @param superuser `X509AuthenticationProvider.superUser`
 */
export function hasUsersOfInit(
  trusted: readonly X509Certificate[],
  superuser: string | null,
): boolean {
  return (
    superuser === superuserSubject && trusted.some(({ subject }) => isAuthorityOfInit(subject))
  );
}

/** Whether a subject is that of an authority of `meerkat init`. */
export function isAuthorityOfInit(name: string | undefined): boolean {
  return /^CN=Meerkat (clients|members) CA [\da-f]+$/.test(name ?? '');
}
