import { createHash, createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { DerValue } from '../x509/der.ts';
import { importReader, type StoreContent, wrongPassword } from './store-content.ts';

/** Reads a JKS store. As in Java, its checksum is verified only if there is a password. */
export async function readJks(bytes: Buffer, password: string): Promise<StoreContent> {
  const jks = (await importReader('jks-js', 'JKS')) as JksPackage;
  const entries = jks.parseJks(bytes, password);
  const chains = entries.map((entry) =>
    ('chain' in entry ? entry.chain : [entry.cert]).map(({ value }) => new X509Certificate(value)),
  );
  return {
    certificates: chains.flat(),
    // Java trusts the certificate of a key, but not its issuers.
    trusted: chains.flatMap((chain) => chain.slice(0, 1)),
    keys: entries.flatMap((entry) =>
      'chain' in entry ? () => decryptKey(entry.protectedPrivateKey, password) : [],
    ),
  };
}

/**
 * Reverses Java's `KeyProtector`. The package can do this too, but takes all keys except EC and DSA
 * for plain RSA.
 *
 * The data has a salt, the key XOR a chain of digests that begins with the salt, and a digest of
 * the key. Each digest is SHA-1, and begins with the password in UTF-16.
 */
function decryptKey(protectedKey: Buffer, password: string): KeyObject {
  const info = new DerValue(protectedKey);
  const algorithm = info.child(0).child(0).oid();
  if (algorithm !== keyProtector) throw new Error(`its key has the protection ${algorithm}`);
  const { content } = info.child(1);
  const secret = Buffer.from(password, 'utf16le').swap16();
  const digestOf = (bytes: Buffer): Buffer =>
    createHash('sha1').update(secret).update(bytes).digest();
  const key = Buffer.from(content.subarray(digestBytes, -digestBytes));
  let mask = content.subarray(0, digestBytes);
  for (const [at, byte] of key.entries()) {
    if (at % digestBytes === 0) mask = digestOf(mask);
    key[at] = byte ^ mask.readUInt8(at % digestBytes);
  }
  if (!digestOf(key).equals(content.subarray(-digestBytes))) throw wrongPassword();
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

const keyProtector = '1.3.6.1.4.1.42.2.17.1.1';
const digestBytes = 20;

/** The used part of `jks-js`. */
interface JksPackage {
  parseJks(store: Buffer, password: string): Entry[];
}

type Entry =
  | { readonly cert: { value: Buffer } }
  | { readonly chain: { value: Buffer }[]; readonly protectedPrivateKey: Buffer };
