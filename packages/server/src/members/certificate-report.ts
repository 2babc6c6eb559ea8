/** The report of a member about certificates. `cluster-certificates.ts` assesses it. */
import type { ClientStream, Expiry } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import type { MemberSecurity } from '../security/members/member-security.ts';
import { dueMsOf } from '../security/tls/expiry-rules.ts';
import type { TlsEndpoint } from '../security/tls/tls-endpoint.ts';
import type { MemberReport } from './member-report.ts';

/** Times are in ms since 1970. */
export interface CertificateReport {
  readonly own: readonly OwnCertificate[];
  /** The connected users that need attention, the most urgent first. */
  readonly users: readonly UserCertificate[];
  /** From then on, it gets no new link with a member. Null if it needs no certificate for one. */
  readonly linksUntilMs: number | null;
  /** The same after a restart, which reads the stores again. */
  readonly rejoinsUntilMs: number | null;
  /** Whether a restart would meet files, for any of its ports, that it cannot use. */
  readonly hasUnusableFiles: boolean;
  /** The id and the end for members that it has refused as expired. They cannot report that. */
  readonly refused: readonly (readonly [number, number])[];
}

/** A certificate of the member, or an authority of one. */
export interface OwnCertificate extends Expiry {
  readonly subject: string;
  readonly isAuthority: boolean;
  /** Whether its end keeps all peers out. */
  readonly isEnforced: boolean;
}

/** The most urgent certificate among the connections of a user. */
export interface UserCertificate extends Expiry {
  readonly subject: string;
}

/** The parts of a server that have certificates. */
export interface CertificateSources {
  readonly clientTls: TlsEndpoint | null;
  /** Those of the admin port and the port for Prometheus. */
  readonly httpTls: readonly TlsEndpoint[];
  readonly members: Pick<MemberSecurity, 'tls' | 'expiredMembers'> | null;
}

/**
 * Returns the report for `WordContext.notes`; nothing without TLS.
 *
 * @param sslQuorum without it, the member dials the others without TLS
 */
export function certificateNotes(
  { clientTls, httpTls, members }: CertificateSources,
  sslQuorum: boolean,
  connections: Iterable<Connection>,
): [string, string][] {
  const memberTls = members?.tls ?? null;
  const endpoints = [clientTls, memberTls, ...httpTls].filter((each) => each !== null);
  if (endpoints.length === 0) return [];
  const links = sslQuorum ? memberTls?.acceptedUntilMs : undefined;
  // JSON has null in place of an infinite time.
  const report: CertificateReport = {
    own: endpoints.flatMap((each) => ownCertificates(each, each !== memberTls || sslQuorum)),
    users: clientTls === null ? [] : urgentUsers(connections, Date.now()),
    linksUntilMs: links?.inUse ?? null,
    rejoinsUntilMs: links?.stored ?? null,
    hasUnusableFiles: endpoints.some((each) => each.hasUnusableFiles),
    refused: [...(members?.expiredMembers ?? [])],
  };
  return [[noteName, JSON.stringify(report)]];
}

/** Returns null for a member without TLS, and for one that was asked with four-letter words. */
export function certificatesOf({ texts }: MemberReport): CertificateReport | null {
  return JSON.parse(texts?.get(noteName) ?? 'null') as CertificateReport | null;
}

/** Returns the first users whose certificate is due or has expired, in one pass without a sort. */
export function urgentUsers(connections: Iterable<Connection>, nowMs: number): UserCertificate[] {
  const { usersMax } = serverLimits.expiry;
  const users: UserCertificate[] = [];
  for (const { stream } of connections) {
    const { expiry } = stream;
    if (expiry === undefined || nowMs < (expiry.dueMs ?? expiry.endMs)) continue;
    const last = users[usersMax - 1];
    if (last !== undefined && byUrgency(expiry, last) >= 0) continue;
    const subject = shortened(stream.identities[0]?.id ?? '');
    const known = users.findIndex((user) => user.subject === subject);
    if (byUrgency(expiry, users[known] ?? never) >= 0) continue;
    users[known < 0 ? Math.min(users.length, usersMax - 1) : known] = { subject, ...expiry };
    users.sort(byUrgency);
  }
  return users;
}

/** Orders certificates by their end, but those last that may have been renewed. */
export function byUrgency(a: Expiry, b: Expiry): number {
  return Number(a.dueMs === null) - Number(b.dueMs === null) || a.endMs - b.endMs;
}

function ownCertificates(endpoint: TlsEndpoint, isNeeded: boolean): OwnCertificate[] {
  return endpoint.context.lifetimes.map((lifetime) => ({
    subject: shortened(lifetime.subject),
    isAuthority: lifetime.isAuthority,
    isEnforced: lifetime.isEnforced && isNeeded,
    endMs: lifetime.endMs,
    dueMs: dueMsOf(lifetime),
  }));
}

function shortened(subject: string): string {
  const { subjectLengthMax } = serverLimits.expiry;
  return subject.length > subjectLengthMax ? `${subject.slice(0, subjectLengthMax)}…` : subject;
}

type Connection = { readonly stream: Pick<ClientStream, 'identities' | 'expiry'> };

const noteName = 'meerkat_certificates';
const never: Expiry = { endMs: Number.POSITIVE_INFINITY, dueMs: null };
