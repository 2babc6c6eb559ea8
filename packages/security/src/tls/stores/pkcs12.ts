import { createPrivateKey, X509Certificate } from 'node:crypto';
import { importReader, type StoreContent, StoreError } from './store-content.ts';

/**
 * Reads a PKCS#12 store. Node's option `pfx` cannot replace this: it reads neither trust stores nor
 * the encryption of Java 8, and it trusts all authorities in a key store.
 */
export async function readPkcs12(bytes: Buffer, password: string): Promise<StoreContent> {
  const forge = (await importReader('node-forge', 'PKCS#12')) as ForgePackage;
  const { asn1, pki } = forge;
  // The package drops attributes for which it has no name.
  pki.oids[javaTrustAttribute] = 'trustedKeyUsage';
  const store = decrypt(forge, bytes, password);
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

/**
 * The MAC and older ciphers take the password as UTF-16, but AES takes UTF-8, to which the package
 * does not convert it. It also refuses secret keys. So a second attempt omits these and the MAC,
 * which the first one has verified.
 */
function decrypt({ asn1, pkcs12 }: ForgePackage, bytes: Buffer, password: string): Store {
  const store = asn1.fromDer(bytes.toString('latin1'));
  const utf8 = Buffer.from(password).toString('latin1');
  try {
    return pkcs12.pkcs12FromAsn1(store, password);
  } catch (error) {
    if ((error as { oid?: string }).oid === secretBag)
      return pkcs12.pkcs12FromAsn1(withoutSecrets(asn1, store), password);
    if (utf8 === password || /mac/i.test(String(error))) throw error;
  }
  try {
    return pkcs12.pkcs12FromAsn1(withoutSecrets(asn1, store), utf8);
  } catch (cause) {
    throw new StoreError(
      'content',
      'the store cannot be decrypted (with a password that is not ASCII, key and certificates need the same cipher)',
      { cause },
    );
  }
}

/**
 * Removes the MAC and the secret keys of `keytool -genseckey`, which TLS does not use. Java writes
 * them into a part that is not encrypted as a whole (RFC 7292, 4.1).
 */
function withoutSecrets(asn1: ForgePackage['asn1'], store: Sequence): Sequence {
  const oidOf = ({ value: [oid] }: Sequence): string => asn1.derToOid(oid?.value);
  /** Changes the list that a ContentInfo of the type `data` has in its octet string. */
  const edit = (info: Sequence | undefined, change: (list: Sequence) => void): void => {
    const octets = info?.value[1]?.value[0] as { value: unknown } | undefined;
    if (info === undefined || oidOf(info) !== plainData || typeof octets?.value !== 'string')
      return;
    const list = asn1.fromDer(octets.value);
    change(list);
    octets.value = asn1.toDer(list).getBytes();
  };
  edit(store.value[1], (parts) => {
    for (const part of parts.value) {
      edit(part, (bags) => {
        bags.value = bags.value.filter((bag) => oidOf(bag) !== secretBag);
      });
    }
  });
  return { ...store, value: store.value.slice(0, 2) };
}

const plainData = '1.2.840.113549.1.7.1';
const secretBag = '1.2.840.113549.1.12.10.1.5';

/** Java trusts marked certificates and the certificate of a key, but not its issuers. */
function isTrustedByJava({ attributes }: Bag): boolean {
  return 'trustedKeyUsage' in attributes || 'localKeyId' in attributes;
}

/**
 * The package encodes the signature algorithm anew, and that of RSA-PSS differently, which makes
 * the certificate invalid. The original is the first sequence of the signed part (RFC 5280,
 * 4.1.1.2).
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
  readonly asn1: {
    fromDer(bytes: string): Sequence;
    derToOid(bytes: unknown): string;
    toDer(value: unknown): { getBytes(): string };
  };
  readonly pkcs12: {
    pkcs12FromAsn1(value: unknown, password: string): Store;
  };
  readonly pki: {
    readonly oids: Record<string, string>;
    certificateToAsn1(certificate: unknown): Sequence;
    privateKeyToAsn1(key: unknown): unknown;
    wrapRsaPrivateKey(key: unknown): unknown;
  };
}

/** A decrypted store of the package. */
interface Store {
  readonly safeContents: { safeBags: Bag[] }[];
}

/** A constructed ASN.1 value of the package. */
interface Sequence {
  readonly type: number;
  value: Sequence[];
}

/** A key or certificate. The package decodes those with RSA, and leaves others in `asn1`. */
interface Bag {
  readonly attributes: object;
  readonly cert?: unknown;
  readonly key?: unknown;
  readonly asn1?: unknown;
}
