import type { X509Certificate } from 'node:crypto';
import { errorText } from '@meerkat/protocol';
import { readJks } from './jks.ts';
import { readPem } from './pem.ts';
import { readPkcs12 } from './pkcs12.ts';
import { type StoreContent, StoreError } from './store-content.ts';

/** A private key with its certificates. */
export interface KeyAndChain {
  /** PEM, not encrypted. */
  readonly key: string;
  /** The certificate of the key, then its issuers as far as the store has them. */
  readonly chain: readonly [X509Certificate, ...X509Certificate[]];
}

/**
 * Reads the first key of a PEM, PKCS#12 or JKS store.
 *
 * @throws StoreError
 */
export function readKeyStore(bytes: Buffer, password: string): Promise<KeyAndChain> {
  return readStore(bytes, password, (content) => {
    const key = content.firstKey();
    if (key === null) throw new StoreError('content', 'the store contains no private key');
    const own = content.certificates.find((certificate) => certificate.checkPrivateKey(key));
    if (own === undefined)
      throw new StoreError('content', 'no certificate in the store belongs to its private key');
    return {
      key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
      chain: [own, ...issuersOf(own, content.certificates)],
    };
  });
}

/**
 * Reads the trusted certificates of a PEM, PKCS#12 or JKS store.
 *
 * @throws StoreError, also when there are none
 */
export function readTrustStore(
  bytes: Buffer,
  password: string,
): Promise<readonly X509Certificate[]> {
  return readStore(bytes, password, ({ trusted }) => {
    if (trusted.length > 0) return trusted;
    throw new StoreError('content', 'the store contains no trusted certificate');
  });
}

async function readStore<Result>(
  bytes: Buffer,
  password: string,
  select: (content: StoreContent) => Result,
): Promise<Result> {
  try {
    return select(await readContent(bytes, password));
  } catch (cause) {
    if (cause instanceof StoreError) throw cause;
    const reason = errorText(cause);
    // The libraries have no error codes.
    if (/password|cannot recover key/i.test(reason))
      throw new StoreError('password', 'the password is wrong', { cause });
    throw new StoreError('content', `the store is damaged or in an unknown format (${reason})`, {
      cause,
    });
  }
}

async function readContent(bytes: Buffer, password: string): Promise<StoreContent> {
  if (bytes.length >= 4 && bytes.readUInt32BE(0) === jksMagic)
    return await readJks(bytes, password);
  if (bytes.includes('-----BEGIN')) return readPem(bytes, password);
  if (bytes[0] === derSequence) return await readPkcs12(bytes, password);
  throw new StoreError('content', 'the file is neither a PKCS#12 store, a JKS store nor PEM');
}

const jksMagic = 0xfeedfeed;
const derSequence = 0x30;

function issuersOf(
  certificate: X509Certificate,
  candidates: readonly X509Certificate[],
): X509Certificate[] {
  const others = candidates.filter((other) => !other.raw.equals(certificate.raw));
  const issuer = others.find((other) => certificate.checkIssued(other));
  return issuer === undefined ? [] : [issuer, ...issuersOf(issuer, others)];
}
