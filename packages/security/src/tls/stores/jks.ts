import { createPrivateKey, X509Certificate } from 'node:crypto';
import { importReader, type StoreContent } from './store-content.ts';

/** Reads a JKS store. As in Java, its checksum is verified only if there is a password. */
export async function readJks(bytes: Buffer, password: string): Promise<StoreContent> {
  const jks = (await importReader('jks-js', 'JKS')) as JksPackage;
  const entries = jks.parseJks(bytes, password);
  const chains = entries.map((entry) =>
    ('chain' in entry ? entry.chain : [entry.cert]).map(({ value }) => new X509Certificate(value)),
  );
  const key = entries.find((entry) => 'chain' in entry)?.protectedPrivateKey;
  return {
    certificates: chains.flat(),
    // Java trusts the certificate of a key, but not its issuers.
    trusted: chains.flatMap((chain) => chain.slice(0, 1)),
    firstKey: () => (key === undefined ? null : createPrivateKey(jks.decrypt(key, password))),
  };
}

/** The used part of `jks-js`. */
interface JksPackage {
  parseJks(store: Buffer, password: string): Entry[];
  decrypt(protectedKey: Buffer, password: string): string;
}

type Entry =
  | { readonly cert: { value: Buffer } }
  | { readonly chain: { value: Buffer }[]; readonly protectedPrivateKey: Buffer };
