import { constants, verify, type X509Certificate } from 'node:crypto';
import { DerError, type DerValue, Tag } from './der.ts';

/**
 * Verifies a revocation list or an OCSP response: a sequence of content, algorithm and signature.
 * SHA-1 is accepted, because many responders use it and a forgery could not create an identity.
 *
 * @throws DerError when the value is malformed or its algorithm is not supported
 */
export function isSignedBy(signed: DerValue, signer: X509Certificate): boolean {
  const algorithm = signed.child(1);
  const oid = algorithm.child(0).oid();
  const hash = hashOf(algorithm);
  if (hash === undefined) throw new DerError(`the signature algorithm ${oid} is not supported`);
  const content = signed.child(0).bytes;
  // A bit string begins with its number of unused bits.
  const signature = signed.child(2).content.subarray(1);
  const key = signer.publicKey;
  try {
    return verify(
      hash,
      content,
      oid === rsaPss ? { key, padding: constants.RSA_PKCS1_PSS_PADDING } : key,
      signature,
    );
  } catch {
    // The algorithm is for another type of key.
    return false;
  }
}

/**
 * Whether a certificate has the name and the signature of an issuer. It does not follow that the
 * issuer may sign certificates.
 */
export function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  const hasName = isSameName(certificate.issuer, issuer.subject) || certificate.checkIssued(issuer);
  return hasName && certificate.verify(issuer.publicKey);
}

/** Compares names as Node prints them. An empty one is undefined. */
export function isSameName(one: string | undefined, other: string | undefined): boolean {
  return one?.toLowerCase() === other?.toLowerCase();
}

/**
 * The hash function of a signature algorithm: null if it needs none, undefined if it is unknown.
 */
export function hashOf(algorithm: DerValue): string | null | undefined {
  const oid = algorithm.child(0).oid();
  if (oid !== rsaPss) return hashes.get(oid);
  const named = algorithm.child(1).find(Tag.field0)?.child(0);
  return named === undefined ? 'sha1' : digests.get(named.child(0).oid());
}

/** Hash functions by their identifiers. */
export const digests: ReadonlyMap<string, string> = new Map([
  ['1.3.14.3.2.26', 'sha1'],
  ['2.16.840.1.101.3.4.2.1', 'sha256'],
  ['2.16.840.1.101.3.4.2.2', 'sha384'],
  ['2.16.840.1.101.3.4.2.3', 'sha512'],
  ['2.16.840.1.101.3.4.2.4', 'sha224'],
  ['2.16.840.1.101.3.4.2.5', 'sha512-224'],
  ['2.16.840.1.101.3.4.2.6', 'sha512-256'],
]);

const rsaPss = '1.2.840.113549.1.1.10';

const hashes: ReadonlyMap<string, string | null> = new Map([
  // RSA
  ['1.2.840.113549.1.1.5', 'sha1'],
  ['1.2.840.113549.1.1.11', 'sha256'],
  ['1.2.840.113549.1.1.12', 'sha384'],
  ['1.2.840.113549.1.1.13', 'sha512'],
  ['1.2.840.113549.1.1.14', 'sha224'],
  // ECDSA
  ['1.2.840.10045.4.1', 'sha1'],
  ['1.2.840.10045.4.3.1', 'sha224'],
  ['1.2.840.10045.4.3.2', 'sha256'],
  ['1.2.840.10045.4.3.3', 'sha384'],
  ['1.2.840.10045.4.3.4', 'sha512'],
  // DSA, the default of older versions of keytool
  ['2.16.840.1.101.3.4.3.2', 'sha256'],
  // Ed25519 and Ed448
  ['1.3.101.112', null],
  ['1.3.101.113', null],
]);
