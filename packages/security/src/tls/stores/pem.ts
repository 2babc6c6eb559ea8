import { createPrivateKey, getCiphers, type KeyObject, X509Certificate } from 'node:crypto';
import type { Role } from '../x509/certificate-fields.ts';
import { Oid } from '../x509/certificate-fields.ts';
import { DerValue, Tag } from '../x509/der.ts';
import { decryptKey } from './password-ciphers.ts';
import { type StoreContent, unsupportedCipher, wrongPassword } from './store-content.ts';

/**
 * Reads certificates and keys in any order. As in Java, a block need not begin a line.
 *
 * @param role the only kind of peer that the certificates vouch for; default: both
 */
export function readPem(bytes: Buffer, password: string, role?: Role): StoreContent {
  const blocks = pemBlocks(bytes, '(?:X509 |TRUSTED )?CERTIFICATE');
  const certificates = blocks.map((der) => new X509Certificate(new DerValue(der).bytes));
  const keys = withoutComments(bytes).matchAll(keyBlock);
  return {
    certificates,
    trusted: certificates.filter((_, index) => isForTls(blocks[index] as Buffer, role)),
    keys: Array.from(keys, ([, label = '', body = '']) => {
      return () => readKey(label, body, password);
    }),
  };
}

/**
 * Decodes all blocks whose label matches a pattern. One without an end is included, so that its
 * parser fails.
 */
export function pemBlocks(bytes: Buffer, label: string): Buffer[] {
  const blocks = withoutComments(bytes).matchAll(new RegExp(`-BEGIN ${label}-+([^-]*)`, 'g'));
  return Array.from(blocks, ([, base64 = '']) => Buffer.from(base64, 'base64'));
}

/** People retire an authority by putting `#` before its lines. */
function withoutComments(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/^[ \t]*#.*/gm, '');
}

/** The body may have headers with single hyphens. */
const keyBlock = /-BEGIN ((?:\w+ )?PRIVATE KEY)-+(.*?)(?=--|$)/gs;

async function readKey(label: string, body: string, passphrase: string): Promise<KeyObject> {
  if (label === 'ENCRYPTED PRIVATE KEY')
    return await decryptKey(new DerValue(Buffer.from(body, 'base64')), passphrase);
  const key = `-----BEGIN ${label}-----\n${body.trim()}\n-----END ${label}-----\n`;
  try {
    return createPrivateKey({ key, passphrase });
  } catch (cause) {
    const cipher = /DEK-Info: ([\w-]+)/.exec(body)?.[1];
    if (cipher === undefined) throw cause;
    const isKnown = getCiphers().includes(cipher.toLowerCase());
    throw isKnown ? wrongPassword(cause) : unsupportedCipher(cipher);
  }
}

/**
 * `openssl x509 -trustout` appends the purposes for which a certificate is trusted and rejected.
 */
function isForTls(block: Buffer, role?: Role): boolean {
  const { length } = new DerValue(block).bytes;
  if (block[length] !== Tag.sequence) return true;
  const settings = new DerValue(block, length);
  const tls: readonly string[] = [
    ...(role === 'client' ? [] : [Oid.serverAuth]),
    ...(role === 'server' ? [] : [Oid.clientAuth]),
    Oid.anyExtendedKeyUsage,
  ];
  const hasTls = (tag: number): boolean | undefined => {
    const purposes = settings.find(tag);
    return purposes && [...purposes].some((one) => tls.includes(one.oid()));
  };
  return hasTls(Tag.sequence) !== false && hasTls(Tag.field0) !== true;
}
