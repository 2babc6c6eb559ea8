import type { X509Certificate } from 'node:crypto';
import { isIssuedBy } from '../x509/signature.ts';

/** A peer's certificate, then its issuers. The last certificate is in the trust store. */
export type Path = readonly X509Certificate[];

/**
 * Follows the signatures of a chain to the trust store. There are several paths if an authority was
 * renewed with its key, and none if the chain is foreign or forged.
 *
 * Signatures are verified from the trusted end, so a peer cannot make this slow with keys of its
 * own.
 *
 * @param chain a certificate, then its issuer, and so on
 */
export function findPaths(
  chain: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): Path[] {
  const [own] = chain;
  if (own !== undefined && trusted.some(({ raw }) => raw.equals(own.raw))) return [[own]];
  for (const [index, top] of chain.entries()) {
    const anchors = trusted.filter((anchor) => isIssuedBy(top, anchor));
    if (anchors.length === 0) continue;
    let issuer = top;
    for (const below of chain.slice(0, index).reverse()) {
      if (!isIssuedBy(below, issuer)) return [];
      issuer = below;
    }
    return anchors.map((anchor) => [...chain.slice(0, index + 1), anchor]);
  }
  return [];
}
