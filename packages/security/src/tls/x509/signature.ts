import { constants, verify, type X509Certificate } from 'node:crypto';
import { DerError, type DerValue, Tag } from './der.ts';

/**
 * Verifies a revocation list or an OCSP response: a sequence of content, algorithm and signature.
 *
 * @throws DerError when the value is malformed or its algorithm is not supported
 */
export function isSignedBy(signed: DerValue, signer: X509Certificate): boolean {
  const algorithm = signed.child(1);
  const isPss = algorithm.child(0).oid() === rsaPss;
  const named = isPss ? algorithm.child(1).find(Tag.field0)?.child(0) : undefined;
  const oid = (named ?? algorithm).child(0).oid();
  const hash = hashes.get(oid);
  if (hash === undefined) throw new DerError(`the signature algorithm ${oid} is not supported`);
  const content = signed.child(0).bytes;
  // A bit string begins with its number of unused bits.
  const signature = signed.child(2).content.subarray(1);
  const key = signer.publicKey;
  try {
    return verify(
      hash,
      content,
      isPss ? { key, padding: constants.RSA_PKCS1_PSS_PADDING } : key,
      signature,
    );
  } catch {
    // The algorithm is for another type of key.
    return false;
  }
}

/** Whether a certificate has the name and the signature of an issuer. */
export function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

const rsaPss = '1.2.840.113549.1.1.10';

const hashes: ReadonlyMap<string, string | null> = new Map([
  // RSA
  ['1.2.840.113549.1.1.11', 'sha256'],
  ['1.2.840.113549.1.1.12', 'sha384'],
  ['1.2.840.113549.1.1.13', 'sha512'],
  // Parameters of RSA-PSS
  ['2.16.840.1.101.3.4.2.1', 'sha256'],
  ['2.16.840.1.101.3.4.2.2', 'sha384'],
  ['2.16.840.1.101.3.4.2.3', 'sha512'],
  // ECDSA
  ['1.2.840.10045.4.3.2', 'sha256'],
  ['1.2.840.10045.4.3.3', 'sha384'],
  ['1.2.840.10045.4.3.4', 'sha512'],
  // Ed25519 and Ed448
  ['1.3.101.112', null],
  ['1.3.101.113', null],
]);
