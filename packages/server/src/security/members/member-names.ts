/** The rules that compare the names in certificates and principals with the configuration. */
import type { ExpectedServer } from '@meerkat/engine';
import { parseKerberosName } from '@meerkat/protocol';
import type { PeerCertificate } from '@meerkat/security/tls';

/** How the names of a certificate are checked. */
export interface NameRules {
  /** False if host name verification is disabled for this direction. */
  readonly verifiesHosts: boolean;
  /** `ssl.quorum.allowedNames`, in lower case. */
  readonly allowedNames: readonly string[];
}

/**
 * Checks the names of a trusted certificate. A member needs one of its configured hosts. Any other
 * server needs one of the allowed names or, if there are none, the address of its socket.
 *
 * @returns why the peer is refused; null when it is admitted
 */
export function certificateRefusal(
  peer: { readonly certificate: PeerCertificate | null; readonly address: string },
  expected: ExpectedServer,
  { verifiesHosts, allowedNames }: NameRules,
): string | null {
  const { certificate, address } = peer;
  if (!verifiesHosts && allowedNames.length === 0) return null;
  if (certificate === null) return 'it has presented no certificate';
  const lacks = `its certificate ${certificate.describe()} lacks`;
  if (verifiesHosts && expected.hosts.length > 0) {
    if (expected.hosts.some((host) => certificate.hasHost(host))) return null;
    return `${lacks} ${expected.hosts.join(' or ')}, the host of server.${expected.id}; issue one with that name, correct its id, or put a name of the certificate into that line, because reverse DNS is not used`;
  }
  const ifNew =
    expected.id === null || expected.hosts.length > 0
      ? ''
      : `; if server ${expected.id} is a new member, this ends when reconfig -add or a server.${expected.id} line adds it`;
  if (allowedNames.length > 0) {
    if (allowedNames.some((name) => hasAllowedName(certificate, name))) return null;
    return `${lacks} a name of ssl.quorum.allowedNames, ${allowedNames.join(' or ')}${ifNew}`;
  }
  if (certificate.hasHost(address)) return null;
  return `no configuration has a host for it, and ${lacks} its address ${address}${ifNew}; to admit servers that stay outside the configuration, set ssl.quorum.allowedNames`;
}

/**
 * Checks a Kerberos principal. The host of any member is enough, as in Java, because members may
 * share one principal.
 *
 * @returns why the peer is refused; null when it is admitted
 */
export function principalRefusal(principal: string, expected: ExpectedServer): string | null {
  const host = parseKerberosName(principal)?.host;
  if (expected.memberHosts.some((known) => host === known || host === known.toLowerCase()))
    return null;
  return `its principal ${principal} has no host of a member; use <service>/<host>@<realm> with the host of its server.N line`;
}

function hasAllowedName(certificate: PeerCertificate, allowed: string): boolean {
  if (!allowed.startsWith('*.')) return certificate.hasHost(allowed);
  // Node escapes commas within names, so a name cannot look like two.
  const names = certificate.x509.subjectAltName?.toLowerCase().split(', ') ?? [];
  return names.some((name) => /^dns:(?:[\w-]+|\*)\.(.+)$/.exec(name)?.[1] === allowed.slice(2));
}
