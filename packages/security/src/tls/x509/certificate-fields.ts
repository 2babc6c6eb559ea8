import type { X509Certificate } from 'node:crypto';
import { DerError, DerValue, Tag } from './der.ts';
import { commonNamesIn, formatX500Name } from './x500-name.ts';

/* The parts of a certificate that Node does not expose (RFC 5280, 4). Most throw `DerError`. */

/** The subject as Java prints it. */
export function subjectOf(certificate: Encoded): string {
  return formatX500Name(fieldOf(certificate, 4).bytes);
}

/** The names of a certificate, and its period of validity in ms since 1970. */
export interface Lifetime {
  readonly subject: string;
  readonly issuer: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** Reads the lifetime, at a fraction of the cost of an `X509Certificate`. */
export function lifetimeOf(certificate: Encoded): Lifetime {
  const period = fieldOf(certificate, 3);
  return {
    subject: subjectOf(certificate),
    issuer: formatX500Name(fieldOf(certificate, 2).bytes),
    startMs: period.child(0).timeMs(),
    endMs: period.child(1).timeMs(),
  };
}

/** OpenSSL accepts some names and times that are not valid DER. They must not keep a peer out. */
export function readLifetime(raw: Encoded['raw']): Lifetime | null {
  try {
    return lifetimeOf({ raw });
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

/** The values of `CN` in the subject. */
export function commonNamesOf(certificate: Encoded): string[] {
  return commonNamesIn(fieldOf(certificate, 4));
}

/** Whether a certificate has the first version of the format, which has no extensions. */
export function isVersion1(certificate: Encoded): boolean {
  return new DerValue(certificate.raw).child(0).child(0).tag !== Tag.field0;
}

/** Whether the extended key usage, if there is one, allows a side of TLS. */
export function hasPurpose(certificate: Encoded, role: 'client' | 'server'): boolean {
  const purposes = extensionOf(certificate, Oid.extendedKeyUsage);
  const allowed: readonly string[] = [Oid[`${role}Auth`], Oid.anyExtendedKeyUsage];
  return purposes === undefined || [...purposes].some((one) => allowed.includes(one.oid()));
}

/** The encoded serial number in hexadecimal. */
export function serialOf(certificate: X509Certificate): string {
  return fieldOf(certificate, 0).content.toString('hex');
}

/** Whether a time, in ms since 1970, is in the certificate's period of validity. */
export function isValidAt(certificate: X509Certificate, ms: number): boolean {
  return Date.parse(certificate.validFrom) <= ms && ms <= Date.parse(certificate.validTo);
}

/** The addresses of the revocation lists for a certificate. */
export function listAddressesOf(certificate: X509Certificate): string[] {
  return [...(extensionOf(certificate, Oid.crlDistributionPoints) ?? [])].flatMap(addressesOfPoint);
}

/** The addresses in a distribution point of a certificate or a revocation list. */
export function addressesOfPoint(point: DerValue): string[] {
  return urisOf(point.find(Tag.field0)?.find(Tag.field0) ?? []);
}

/** The addresses of the OCSP responders for a certificate. */
export function responderAddressesOf(certificate: X509Certificate): string[] {
  const services = [...(extensionOf(certificate, Oid.authorityInfoAccess) ?? [])];
  return services.filter((service) => service.child(0).oid() === Oid.ocspService).flatMap(urisOf);
}

/** An extension of a certificate or a revocation list. */
export interface Extension {
  readonly oid: string;
  readonly isCritical: boolean;
  /** The octet string around the value. */
  readonly wrapper: DerValue;
}

/** Reads the optional field with the extensions. */
export function readExtensions(field: DerValue | undefined): Extension[] {
  return Array.from(field?.child(0) ?? [], (extension) => {
    const flag = extension.find(Tag.boolean);
    return {
      oid: extension.child(0).oid(),
      isCritical: flag !== undefined && flag.content[0] !== 0,
      wrapper: extension.child(flag === undefined ? 1 : 2),
    };
  });
}

/** All extensions of a certificate. */
export function extensionsOf(certificate: Encoded): Extension[] {
  return readExtensions(new DerValue(certificate.raw).child(0).find(Tag.field3));
}

/** The value of an extension. */
export function extensionOf(certificate: Encoded, oid: string): DerValue | undefined {
  const extensions = extensionsOf(certificate);
  return extensions.find((extension) => extension.oid === oid)?.wrapper.child(0);
}

/** Identifiers of extensions, and of values in them. */
export const Oid = {
  keyUsage: '2.5.29.15',
  subjectAltName: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  crlDistributionPoints: '2.5.29.31',
  certificatePolicies: '2.5.29.32',
  extendedKeyUsage: '2.5.29.37',
  anyExtendedKeyUsage: '2.5.29.37.0',
  authorityInfoAccess: '1.3.6.1.5.5.7.1.1',
  serverAuth: '1.3.6.1.5.5.7.3.1',
  clientAuth: '1.3.6.1.5.5.7.3.2',
  ocspService: '1.3.6.1.5.5.7.48.1',
  netscapeType: '2.16.840.1.113730.1.1',
} as const;

type Encoded = Pick<X509Certificate, 'raw'>;

/** @param index the position after the optional version */
function fieldOf(certificate: Encoded, index: number): DerValue {
  const body = new DerValue(certificate.raw).child(0);
  return body.child(body.child(0).tag === Tag.field0 ? index + 1 : index);
}

function urisOf(names: Iterable<DerValue>): string[] {
  return [...names].filter(({ tag }) => tag === Tag.uri).map(({ content }) => content.toString());
}

/** The side of a connection that a peer has: the client has dialled. */
export type Role = 'client' | 'server';
