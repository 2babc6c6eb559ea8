/**
 * The rules for a path whose signatures are verified (RFC 5280, 6). They are those of Java, except
 * that weak keys and signatures are refused, and that the limits of every authority apply.
 */
import type { X509Certificate } from 'node:crypto';
import {
  extensionOf,
  extensionsOf,
  hasPurpose,
  isVersion1,
  Oid,
  type Role,
  subjectOf,
} from '../x509/certificate-fields.ts';
import { DerValue, Tag } from '../x509/der.ts';
import { hashOf, isIssuedBy, isSameName } from '../x509/signature.ts';
import type { Path } from './find-path.ts';

/** The reason for which a peer is refused. */
export interface Refusal {
  /** From a fixed set, mostly that of OpenSSL: `CERT_HAS_EXPIRED`, `CERT_REVOKED`. */
  readonly code: string;
  /** For the log: `its certificate has expired`. */
  readonly reason: string;
}

/**
 * Returns the first rule that a path breaks, or null.
 *
 * @param opensslError why OpenSSL has refused the chain; it stands if only OpenSSL knows a rule
 * @throws DerError when an extension is malformed
 */
export function refusalOf(
  path: Path,
  role: Role,
  nowMs: number,
  opensslError: Refusal,
): Refusal | null {
  // As in Java, a certificate that is itself in the trust store may be used for everything.
  for (const rule of path.length === 1 ? [checkKey] : rules) {
    for (const [index, certificate] of path.entries()) {
      const below = path.slice(0, index);
      const isTrusted = index === path.length - 1;
      const defect = rule(certificate, { below, isTrusted, role, nowMs, opensslError });
      if (defect === null) continue;
      const name = index === 0 ? 'its certificate' : `its authority ${subjectOf(certificate)}`;
      return { code: defect[0], reason: `${name} ${defect[1]}` };
    }
  }
  return null;
}

/** The place of a certificate in a path, and the circumstances of the check. */
interface Place {
  /** The certificates that depend on this one, beginning with that of the peer. */
  readonly below: Path;
  readonly isTrusted: boolean;
  readonly role: Role;
  readonly nowMs: number;
  readonly opensslError: Refusal;
}

type Defect = readonly [code: string, predicate: string] | null;

const rules: readonly ((certificate: X509Certificate, place: Place) => Defect)[] = [
  checkAuthority,
  checkSignature,
  checkKey,
  checkPeriod,
  checkPurpose,
  checkKeyUsage,
  checkExtensions,
];

function checkAuthority(certificate: X509Certificate, { below, isTrusted }: Place): Defect {
  if (below.length === 0) return null;
  // Version 1 has no extensions with which a root could say what it is.
  const isOldRoot = isTrusted && isVersion1(certificate) && isIssuedBy(certificate, certificate);
  if (!certificate.ca && !isOldRoot)
    return ['INVALID_CA', 'may not sign certificates: it lacks CA:true or the usage keyCertSign'];
  const limit = extensionOf(certificate, Oid.basicConstraints)?.find(Tag.integer)?.integer();
  const authorities = below.slice(1).filter(({ subject, issuer }) => !isSameName(subject, issuer));
  if (limit === undefined || authorities.length <= limit) return null;
  return ['PATH_LENGTH_EXCEEDED', `allows only ${limit} authorities below it`];
}

function checkSignature(certificate: X509Certificate, { isTrusted }: Place): Defect {
  const hash = hashOf(new DerValue(certificate.raw).child(1));
  if (isTrusted || (hash !== undefined && hash !== 'sha1')) return null;
  return [
    'WEAK_SIGNATURE',
    `is signed with ${hash === 'sha1' ? 'SHA-1, which can be forged' : 'MD5 or another unsupported algorithm'}; issue it again with SHA-256`,
  ];
}

function checkKey({ publicKey }: X509Certificate): Defect {
  const { modulusLength, namedCurve = '' } = publicKey.asymmetricKeyDetails ?? {};
  const isStrong =
    modulusLength === undefined
      ? publicKey.asymmetricKeyType !== 'ec' || Number(/\d{3}/.exec(namedCurve)) >= 224
      : modulusLength >= 2048;
  return isStrong ? null : ['WEAK_KEY', 'has a key that is too short; use RSA 2048 or P-256'];
}

/** As in Java, a certificate is trusted for as long as it is in the trust store. */
function checkPeriod({ validFrom, validTo }: X509Certificate, { isTrusted, nowMs }: Place): Defect {
  if (isTrusted) return null;
  if (!(nowMs <= Date.parse(validTo))) return ['CERT_HAS_EXPIRED', `has expired (${validTo})`];
  if (Date.parse(validFrom) <= nowMs) return null;
  return ['CERT_NOT_YET_VALID', `is not valid before ${validFrom}; check the clocks`];
}

function checkPurpose(certificate: X509Certificate, { role }: Place): Defect {
  if (hasPurpose(certificate, role)) return null;
  return ['INVALID_PURPOSE', `lacks the extended key usage ${role}Auth`];
}

function checkKeyUsage(certificate: X509Certificate, { below, role }: Place): Defect {
  if (below.length > 0) return null;
  const allows = (oid: string, bits: number): boolean => {
    const value = extensionOf(certificate, oid);
    // A bit string begins with its number of unused bits.
    return value === undefined || ((value.content[1] ?? 0) & bits) !== 0;
  };
  if (!allows(Oid.keyUsage, keyUsageBits[role]))
    return ['INVALID_PURPOSE', 'lacks the key usage digitalSignature'];
  if (allows(Oid.netscapeType, netscapeTypeBits[role])) return null;
  return ['INVALID_PURPOSE', `lacks the Netscape type ${role}`];
}

/** digitalSignature, and keyEncipherment for the suites with RSA as key exchange. */
const keyUsageBits = { client: 0x80, server: 0xa0 };
const netscapeTypeBits = { client: 0x80, server: 0x40 };

function checkExtensions(certificate: X509Certificate, { isTrusted, opensslError }: Place): Defect {
  const seen = new Set<string>();
  for (const { oid, isCritical } of extensionsOf(certificate)) {
    if (seen.has(oid)) return ['INVALID_EXTENSION', `has the extension ${oid} twice`];
    seen.add(oid);
    if (constraints.includes(oid))
      return [opensslError.code, `has constraints, and OpenSSL reports: ${opensslError.reason}`];
    if (isCritical && !isTrusted && !understood.includes(oid))
      return ['INVALID_EXTENSION', `has the unknown critical extension ${oid}`];
  }
  return null;
}

/** Whether an authority of a path limits the names below it. */
export function hasNameConstraints(path: Path): boolean {
  return path.some((certificate) => extensionOf(certificate, nameConstraints) !== undefined);
}

const nameConstraints = '2.5.29.30';

/** On names, policies, addresses, autonomous systems and proxies. Only OpenSSL evaluates them. */
const constraints = [
  nameConstraints,
  '2.5.29.36',
  '1.3.6.1.5.5.7.1.7',
  '1.3.6.1.5.5.7.1.8',
  '1.3.6.1.5.5.7.1.14',
];

const understood: readonly string[] = [
  Oid.basicConstraints,
  Oid.keyUsage,
  Oid.extendedKeyUsage,
  Oid.netscapeType,
  Oid.subjectAltName,
  Oid.certificatePolicies,
];
