import { createPrivateKey, KeyObject, randomBytes, webcrypto, X509Certificate } from 'node:crypto';
import { isIP, isIPv4 } from 'node:net';
import { type BaseBlock, BitString, Integer, OctetString, Utf8String } from 'asn1js';
import * as pki from 'pkijs';

/** A private key (P-256) and its certificate, both PEM. */
export interface Credential {
  readonly key: string;
  readonly cert: string;
}

/** The content of a certificate for a server, a member or a user. */
export interface CertificateRequest {
  /** The only attribute of the subject. */
  readonly commonName: string;
  /** Host names and IP addresses. */
  readonly hosts: readonly string[];
  /** A further alternative name. */
  readonly uri?: string | undefined;
  readonly usages: readonly ('serverAuth' | 'clientAuth')[];
  readonly expires: Date;
}

/** Creates a key and a certificate that `authority` signs. */
export function issueCertificate(
  authority: Credential,
  request: CertificateRequest,
): Promise<Credential> {
  const keyPurposes = request.usages.map((usage) => oids[usage]);
  const extensions = [
    critical(pki.id_BasicConstraints, new pki.BasicConstraints({ cA: false }).toSchema()),
    critical(pki.id_KeyUsage, digitalSignature),
    extension(pki.id_ExtKeyUsage, new pki.ExtKeyUsage({ keyPurposes }).toSchema()),
  ];
  const names = request.hosts.map(generalNameOf);
  if (request.uri !== undefined) names.push(new pki.GeneralName({ type: 6, value: request.uri }));
  if (names.length > 0)
    extensions.push(extension(pki.id_SubjectAltName, new pki.GeneralNames({ names }).toSchema()));
  return certify(request.commonName, request.expires, extensions, authority);
}

/** Creates a self-signed authority that cannot certify other authorities. */
export function createAuthority(commonName: string, expires: Date): Promise<Credential> {
  const constraints = new pki.BasicConstraints({ cA: true, pathLenConstraint: 0 });
  const extensions = [
    critical(pki.id_BasicConstraints, constraints.toSchema()),
    critical(pki.id_KeyUsage, certificateAndCrlSigning),
  ];
  return certify(commonName, expires, extensions, null);
}

/** Parses the first certificate of a PEM text. */
export function parseCertificate(pem: string): pki.Certificate {
  return pki.Certificate.fromBER(new Uint8Array(new X509Certificate(pem).raw));
}

/** The certificates of a PEM text, in order. */
export function certificatesIn(pem: string): string[] {
  return pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

const oids = {
  commonName: '2.5.4.3',
  serverAuth: '1.3.6.1.5.5.7.3.1',
  clientAuth: '1.3.6.1.5.5.7.3.2',
};
/** Key usages (RFC 5280, 4.2.1.3). */
const digitalSignature = new BitString({ valueHex: Uint8Array.of(0x80), unusedBits: 7 });
const certificateAndCrlSigning = new BitString({ valueHex: Uint8Array.of(0x06), unusedBits: 1 });
const algorithm = { name: 'ECDSA', namedCurve: 'P-256' };
/** A new certificate is already valid on a machine whose clock is this far behind. */
const clockSkewMs = 3_600_000;

async function certify(
  commonName: string,
  expires: Date,
  extensions: readonly pki.Extension[],
  authority: Credential | null,
): Promise<Credential> {
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const value = new Utf8String({ value: commonName });
  const certificate = new pki.Certificate({
    version: 2,
    // The first byte keeps the number positive and its encoding minimal.
    serialNumber: new Integer({ valueHex: Uint8Array.of(1, ...randomBytes(16)) }),
    subject: new pki.RelativeDistinguishedNames({
      typesAndValues: [new pki.AttributeTypeAndValue({ type: oids.commonName, value })],
    }),
    notBefore: timeOf(Date.now() - clockSkewMs),
    notAfter: timeOf(expires.getTime()),
  });
  await certificate.subjectPublicKeyInfo.importKey(keys.publicKey);
  const issuer = authority === null ? certificate : parseCertificate(authority.cert);
  const issuerId = new pki.AuthorityKeyIdentifier({ keyIdentifier: await keyIdOf(issuer) });
  certificate.issuer = issuer.subject;
  certificate.extensions = [
    ...extensions,
    extension(pki.id_SubjectKeyIdentifier, await keyIdOf(certificate)),
    extension(pki.id_AuthorityKeyIdentifier, issuerId.toSchema()),
  ];
  const signer = authority === null ? keys.privateKey : await importKey(authority.key);
  await certificate.sign(signer, 'SHA-256');
  return {
    key: KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: new X509Certificate(Buffer.from(certificate.toSchema().toBER())).toString(),
  };
}

function importKey(pem: string): Promise<webcrypto.CryptoKey> {
  const bytes = createPrivateKey(pem).export({ type: 'pkcs8', format: 'der' });
  return webcrypto.subtle.importKey('pkcs8', bytes, algorithm, false, ['sign']);
}

async function keyIdOf(certificate: pki.Certificate): Promise<OctetString> {
  return new OctetString({ valueHex: await certificate.getKeyHash() });
}

/** Whole seconds, with two digits for years before 2050 (RFC 5280, 4.1.2.5). */
function timeOf(timeMs: number): pki.Time {
  const value = new Date(timeMs - (timeMs % 1000));
  const { UTCTime, GeneralizedTime } = pki.TimeType;
  return new pki.Time({ type: value.getUTCFullYear() < 2050 ? UTCTime : GeneralizedTime, value });
}

function generalNameOf(host: string): pki.GeneralName {
  if (isIP(host) === 0) return new pki.GeneralName({ type: 2, value: host });
  return new pki.GeneralName({ type: 7, value: new OctetString({ valueHex: bytesOf(host) }) });
}

function bytesOf(address: string): Uint8Array {
  if (isIPv4(address)) return Uint8Array.from(address.split('.'), Number);
  // The parser of URLs converts an embedded IPv4 address to groups.
  const halves = new URL(`tls://[${address}]`).hostname.slice(1, -1).split('::');
  const [head = '', tail = ''] = halves.map((half) =>
    half.replace(/(\w+):?/g, (_, group: string) => group.padStart(4, '0')),
  );
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}

function extension(extnID: string, value: BaseBlock): pki.Extension {
  return new pki.Extension({ extnID, extnValue: value.toBER() });
}

function critical(extnID: string, value: BaseBlock): pki.Extension {
  return new pki.Extension({ extnID, extnValue: value.toBER(), critical: true });
}
