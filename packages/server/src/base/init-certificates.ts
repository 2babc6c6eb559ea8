/** Recognises the certificates that an ensemble folder issues. */
import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from '@meerkat/security/tls';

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

/**
 * Returns the alternative name that tells whose certificate it is. The subject cannot: the tools of
 * every member have that of the superuser, so that ZooKeeper and earlier releases accept them.
 *
 * @param keys the name of a member's keys; null for the superuser itself
 */
export function ownerUri(keys: string | null): string {
  return keys === null ? 'urn:meerkat:superuser' : `urn:meerkat:member:${keys}`;
}

/** Stands for the superuser's certificates without `ownerUri`. Any of them may be a member's. */
export const unnamedKeys = 'unnamed';

/** The client in the rule that blocks the keys of a member. */
export function memberClient(keys: string): string {
  return `member:${keys}`;
}

/** Returns the name of the member's keys that a certificate belongs to; null for any other one. */
export function keysOf({ subject, issuer, subjectAltName = '' }: X509Certificate): string | null {
  if (!isAuthorityOfInit(issuer)) return null;
  const uri = /(?:^|, )URI:urn:meerkat:(?:superuser|member:([\w-]+))/.exec(subjectAltName);
  if (uri !== null) return uri[1] ?? null;
  return subject === superuserSubject ? unnamedKeys : (serverSubject.exec(subject)?.[1] ?? null);
}

/** Returns the client by which a rule blocks a certificate; undefined for the superuser's own. */
export function clientOfCertificate(certificate: PeerCertificate | null): string | undefined {
  if (certificate === null) return undefined;
  const { subject } = certificate;
  // Decoding the other fields is slow, and the subject is enough for a user.
  if (subject !== superuserSubject && !serverSubject.test(subject)) return `x509:${subject}`;
  const keys = keysOf(certificate.x509);
  return keys === null ? undefined : memberClient(keys);
}

const serverSubject = /^CN=Meerkat server (\d+)$/;
