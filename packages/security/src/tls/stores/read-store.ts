import type { KeyObject, X509Certificate } from 'node:crypto';
import { errorText } from '@meerkat/protocol';
import type { Role } from '../x509/certificate-fields.ts';
import { hasPurpose, isValidAt } from '../x509/certificate-fields.ts';
import { isIssuedBy } from '../x509/signature.ts';
import { readJks } from './jks.ts';
import { readPem } from './pem.ts';
import { readPkcs12 } from './pkcs12.ts';
import { type StoreContent, StoreError, wrongPassword } from './store-content.ts';

/** A private key with its certificates. */
export interface KeyAndChain {
  /** PEM, not encrypted. */
  readonly key: string;
  /** The certificate of the key, then its issuers as far as the store has them. */
  readonly chain: readonly [X509Certificate, ...X509Certificate[]];
}

/**
 * Reads a key of a PEM, PKCS#12 or JKS store. Like Java, it prefers one whose certificate is for
 * the role, and then one whose certificate is valid now.
 *
 * @throws StoreError
 */
export function readKeyStore(
  bytes: Buffer,
  password: string,
  role: 'client' | 'server' = 'server',
): Promise<KeyAndChain> {
  return readStore(bytes, password, async (content) => {
    const { certificates } = content;
    const rankOf = (own: X509Certificate): number =>
      (hasPurpose(own, role) ? 0 : 2) + (isValidAt(own, Date.now()) ? 0 : 1);
    const [best] = (await keysOf(content))
      .flatMap((key) =>
        certificates.filter((own) => own.checkPrivateKey(key)).map((own) => ({ key, own })),
      )
      .sort((one, other) => rankOf(one.own) - rankOf(other.own));
    if (best === undefined)
      throw new StoreError('content', 'no certificate in the store belongs to its private key');
    return {
      key: best.key.export({ type: 'pkcs8', format: 'pem' }).toString(),
      chain: withIssuers(best.own, certificates),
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
  role?: Role,
): Promise<readonly X509Certificate[]> {
  return readStore(
    bytes,
    password,
    ({ trusted }) => {
      if (trusted.length > 0) return trusted;
      throw new StoreError('content', 'the store contains no trusted certificate');
    },
    role,
  );
}

async function readStore<Result>(
  bytes: Buffer,
  password: string,
  select: (content: StoreContent) => Result | Promise<Result>,
  role?: Role,
): Promise<Result> {
  try {
    return await select(await readContent(bytes, password, role));
  } catch (cause) {
    if (cause instanceof StoreError) throw cause;
    const reason = errorText(cause);
    // The libraries have no error codes.
    if (/password|cannot recover key/i.test(reason)) throw wrongPassword(cause);
    throw new StoreError('content', `the store is damaged or in an unknown format (${reason})`, {
      cause,
    });
  }
}

async function readContent(bytes: Buffer, password: string, role?: Role): Promise<StoreContent> {
  if (bytes.length >= 4 && bytes.readUInt32BE(0) === jksMagic)
    return await readJks(bytes, password);
  if (bytes.includes('-----BEGIN')) return readPem(bytes, password, role);
  if (bytes[0] === derSequence) return await readPkcs12(bytes, password);
  throw new StoreError('content', 'the file is neither a PKCS#12 store, a JKS store nor PEM');
}

const jksMagic = 0xfeedfeed;
const derSequence = 0x30;

/** As in Java, keys with another password are skipped. */
async function keysOf({ keys }: StoreContent): Promise<KeyObject[]> {
  const results = await Promise.allSettled(keys.map(async (decrypt) => await decrypt()));
  const usable = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  if (usable.length > 0) return usable;
  if (results[0]?.status === 'rejected') throw results[0].reason;
  throw new StoreError('content', 'the store contains no private key');
}

/**
 * An issuer can have several certificates, from different roots. Expired ones are a last resort.
 */
function withIssuers(
  own: X509Certificate,
  candidates: readonly X509Certificate[],
): KeyAndChain['chain'] {
  const chain: [X509Certificate, ...X509Certificate[]] = [own];
  for (const certificate of chain) {
    const issuers = candidates.filter((candidate) => isIssuedBy(certificate, candidate));
    const valid = issuers.filter((issuer) => isValidAt(issuer, Date.now()));
    for (const issuer of valid.length > 0 ? valid : issuers) {
      if (!chain.some(({ raw }) => raw.equals(issuer.raw))) chain.push(issuer);
    }
  }
  return chain;
}
