import { createPrivateKey, X509Certificate } from 'node:crypto';
import { importReader, type StoreContent } from './store-content.ts';

/**
 * Reads a PKCS#12 store. Node's option `pfx` cannot replace this: it reads neither trust stores nor
 * the encryption of Java 8, and it trusts all authorities in a key store.
 */
export async function readPkcs12(bytes: Buffer, password: string): Promise<StoreContent> {
  const { asn1, pkcs12, pki } = (await importReader('node-forge', 'PKCS#12')) as ForgePackage;
  // The package drops attributes for which it has no name.
  pki.oids[javaTrustAttribute] = 'trustedKeyUsage';
  const store = pkcs12.pkcs12FromAsn1(asn1.fromDer(bytes.toString('latin1')), password);
  const bags = store.safeContents.flatMap(({ safeBags }) => safeBags);
  const derOf = (value: unknown): Buffer => Buffer.from(asn1.toDer(value).getBytes(), 'latin1');
  const certificateOf = (bag: Bag): X509Certificate =>
    new X509Certificate(derOf(bag.asn1 ?? withSignedAlgorithm(pki.certificateToAsn1(bag.cert))));
  const certificateBags = bags.filter((bag) => 'cert' in bag);
  const certificates = certificateBags.map(certificateOf);
  const keyBag = bags.find((bag) => 'key' in bag);
  if (keyBag === undefined) return { certificates, trusted: certificates, firstKey: () => null };
  const key = derOf(keyBag.asn1 ?? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(keyBag.key)));
  return {
    certificates,
    trusted: certificateBags.filter(isTrustedByJava).map(certificateOf),
    firstKey: () => createPrivateKey({ key, format: 'der', type: 'pkcs8' }),
  };
}

/** Java trusts marked certificates and the certificate of a key, but not its issuers. */
function isTrustedByJava({ attributes }: Bag): boolean {
  return 'trustedKeyUsage' in attributes || 'localKeyId' in attributes;
}

/**
 * The package encodes the signature algorithm anew, and that of RSA-PSS differently, which makes the
 * certificate invalid. The original is the first sequence of the signed part (RFC 5280, 4.1.1.2).
 */
function withSignedAlgorithm(certificate: Sequence): Sequence {
  const algorithm = certificate.value[0]?.value.find(({ type }) => type === sequenceType);
  if (algorithm !== undefined) certificate.value[1] = algorithm;
  return certificate;
}

const sequenceType = 16;

/** The mark of `keytool -importcert`. */
const javaTrustAttribute = '2.16.840.1.113894.746875.1.1';

/** The used part of `node-forge`. */
interface ForgePackage {
  readonly asn1: { fromDer(bytes: string): unknown; toDer(value: unknown): { getBytes(): string } };
  readonly pkcs12: {
    pkcs12FromAsn1(value: unknown, password: string): { safeContents: { safeBags: Bag[] }[] };
  };
  readonly pki: {
    readonly oids: Record<string, string>;
    certificateToAsn1(certificate: unknown): Sequence;
    privateKeyToAsn1(key: unknown): unknown;
    wrapRsaPrivateKey(key: unknown): unknown;
  };
}

/** A constructed ASN.1 value of the package. */
interface Sequence {
  readonly type: number;
  readonly value: Sequence[];
}

/** A key or certificate. The package decodes those with RSA, and leaves others in `asn1`. */
interface Bag {
  readonly attributes: object;
  readonly cert?: unknown;
  readonly key?: unknown;
  readonly asn1?: unknown;
}
