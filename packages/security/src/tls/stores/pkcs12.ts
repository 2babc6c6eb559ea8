import { createHmac, createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { fromBer } from '../x509/ber.ts';
import { type DerValue, Tag } from '../x509/der.ts';
import { digests } from '../x509/signature.ts';
import {
  decrypt,
  decryptKey,
  deriveBytes,
  hmacDigests,
  iterationsOf,
  pbkdf2,
  secretOf,
} from './password-ciphers.ts';
import { type StoreContent, unsupportedCipher, wrongPassword } from './store-content.ts';

/**
 * Reads a PKCS#12 store (RFC 7292). Other entries than keys and certificates are ignored.
 *
 * Node's option `pfx` cannot replace this: it reads neither trust stores nor the encryption of Java
 * 8, and it trusts all authorities in a key store. Clients must not need a package for the others.
 */
export async function readPkcs12(bytes: Buffer, given: string): Promise<StoreContent> {
  const [, content, mac] = fromBer(bytes);
  const parts = content?.child(1).child(0).content ?? Buffer.alloc(0);
  // Some programs leave out the final zero of an empty password.
  const spellings = given === '' ? ['', '\0'] : [given];
  const password = spellings.find((one) => mac === undefined || hasValidMac(mac, parts, one));
  if (password === undefined) throw wrongPassword();
  const bags: DerValue[] = [];
  for (const part of fromBer(parts)) bags.push(...(await bagsOf(part, password)));
  const keyBags = bags.filter((bag) => [plainKeyBag, encryptedKeyBag].includes(typeOf(bag)));
  const entries = bags
    .filter((bag) => typeOf(bag) === certificateBag && typeOf(innerOf(bag)) === x509Certificate)
    .map((bag) => ({ bag, certificate: new X509Certificate(innerOf(innerOf(bag)).content) }));
  return {
    certificates: entries.map(({ certificate }) => certificate),
    trusted: entries
      .filter(({ bag }) => keyBags.length === 0 || isTrustedByJava(bag))
      .map(({ certificate }) => certificate),
    keys: keyBags.map((bag) => () => keyOf(bag, password)),
  };
}

async function bagsOf(part: DerValue, password: string): Promise<DerValue> {
  if (typeOf(part) === plainData) return fromBer(innerOf(part).content);
  if (typeOf(part) !== encryptedData) throw unsupportedCipher(typeOf(part));
  const info = innerOf(part).child(1);
  const data = info.child(2);
  const pieces = data.tag === Tag.field0 ? [...data] : [data];
  const encrypted = Buffer.concat(pieces.map(({ content }) => content));
  return fromBer(await decrypt(info.child(1), encrypted, password));
}

async function keyOf(bag: DerValue, password: string): Promise<KeyObject> {
  if (typeOf(bag) === encryptedKeyBag) return await decryptKey(innerOf(bag), password);
  return createPrivateKey({ key: innerOf(bag).bytes, format: 'der', type: 'pkcs8' });
}

function hasValidMac(mac: DerValue, content: Buffer, password: string): boolean {
  const algorithm = mac.child(0).child(0);
  const isPbmac1 = typeOf(algorithm) === pbmac1;
  const oid = typeOf(isPbmac1 ? algorithm.child(1).child(1) : algorithm);
  const digest = (isPbmac1 ? hmacDigests : digests).get(oid);
  if (digest === undefined) throw unsupportedCipher(oid);
  const expected = mac.child(0).child(1).content;
  const fits = (key: Buffer): boolean =>
    createHmac(digest, key).update(content).digest().equals(expected);
  if (isPbmac1) return fits(pbkdf2(algorithm.child(1).child(0), password, expected.length));
  const derivation = { digest, salt: mac.child(1).content, iterations: iterationsOf(mac) };
  const length = createHmac(digest, '').digest().length;
  return fits(deriveBytes({ ...derivation, secret: secretOf(password) }, 3, length));
}

/** Java trusts marked certificates and the certificate of a key, but not its issuers. */
function isTrustedByJava(bag: DerValue): boolean {
  const attributes = [...(bag.find(Tag.set) ?? [])];
  return attributes.some((one) => [javaTrustAttribute, localKeyId].includes(typeOf(one)));
}

/** Parts, bags, certificates and attributes begin with their type. */
function typeOf(value: DerValue): string {
  return value.child(0).oid();
}

function innerOf(value: DerValue): DerValue {
  return value.child(1).child(0);
}

const plainData = '1.2.840.113549.1.7.1';
const encryptedData = '1.2.840.113549.1.7.6';
const plainKeyBag = '1.2.840.113549.1.12.10.1.1';
const encryptedKeyBag = '1.2.840.113549.1.12.10.1.2';
const certificateBag = '1.2.840.113549.1.12.10.1.3';
const x509Certificate = '1.2.840.113549.1.9.22.1';
const localKeyId = '1.2.840.113549.1.9.21';
/** The MAC of RFC 9579. */
const pbmac1 = '1.2.840.113549.1.5.14';

/** The mark of `keytool -importcert`. */
const javaTrustAttribute = '2.16.840.1.113894.746875.1.1';
