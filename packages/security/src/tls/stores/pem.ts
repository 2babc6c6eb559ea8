import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { type StoreContent, StoreError } from './store-content.ts';

/** Reads certificates and a key in any order. */
export function readPem(bytes: Buffer, password: string): StoreContent {
  const certificates = pemBlocks(bytes, 'CERTIFICATE').map((der) => new X509Certificate(der));
  return { certificates, trusted: certificates, firstKey: () => readKey(bytes, password) };
}

/** Decodes all blocks with a label. One without an end is included, so that its parser fails. */
export function pemBlocks(bytes: Buffer, label: string): Buffer[] {
  const blocks = bytes
    .toString('latin1')
    .matchAll(new RegExp(`-----BEGIN ${label}-----([^-]*)`, 'g'));
  return Array.from(blocks, ([, base64 = '']) => Buffer.from(base64, 'base64'));
}

function readKey(bytes: Buffer, passphrase: string): KeyObject | null {
  if (!bytes.includes('PRIVATE KEY-----')) return null;
  try {
    return createPrivateKey({ key: bytes, passphrase });
  } catch (cause) {
    if (!bytes.includes('ENCRYPTED')) throw cause;
    throw new StoreError('password', 'the password of the key is wrong', { cause });
  }
}
