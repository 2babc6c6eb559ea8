import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { fileLimits, plainBytes, readBytes } from '@meerkat/protocol/node';
import { type Credential, createAuthority } from './certificates.ts';
import { InitError, reasonOf } from './init-error.ts';
import { type InitFolder, writePrivateFile } from './init-folder.ts';

/**
 * The authorities of an ensemble. They are separate, so that the certificate of a client never
 * opens a port between members.
 */
export interface Authorities {
  readonly members: Credential;
  readonly clients: Credential;
}

/** `next` exists only while the authorities are replaced. */
export type Generation = 'current' | 'next';

/** The kind of port that an authority is for. */
export type Purpose = keyof Authorities;

const purposes: readonly Purpose[] = ['members', 'clients'];
const dayMs = 86_400_000;
const authorityDays = 3653;

/**
 * Reads the authorities of a folder.
 *
 * @param issuing the generation that signs. `next` is the current one once it has replaced that.
 * @throws InitError when a file is missing or damaged
 */
export async function readAuthorities(
  folder: InitFolder,
  issuing: Generation,
): Promise<Authorities> {
  const read = (purpose: Purpose): Promise<Credential> => {
    const path = pathOf(folder, purpose, issuing);
    return readCredential(existsSync(path) ? path : pathOf(folder, purpose, 'current'));
  };
  return { members: await read('members'), clients: await read('clients') };
}

/** Creates the missing authorities, for ten years. Key and certificate share a file. */
export async function createAuthorities(folder: InitFolder, generation: Generation): Promise<void> {
  const expires = new Date(Date.now() + authorityDays * dayMs);
  for (const purpose of purposes) {
    const path = pathOf(folder, purpose, generation);
    if (existsSync(path)) continue;
    // Java keeps only one certificate per subject from a PEM trust store.
    const name = `Meerkat ${purpose} CA ${randomBytes(4).toString('hex')}`;
    const { key, cert } = await createAuthority(name, expires);
    await writePrivateFile(path, key + cert);
  }
}

/** Replaces the current authorities by the next ones. Can be repeated after an interruption. */
export async function promoteAuthorities(folder: InitFolder): Promise<void> {
  for (const purpose of purposes) {
    const next = pathOf(folder, purpose, 'next');
    if (existsSync(next)) await rename(next, pathOf(folder, purpose, 'current'));
  }
}

/**
 * The end of certificates that are issued now.
 *
 * @throws InitError when an authority would expire before them
 */
export function expiryAfter(days: number, authorities: Authorities): Date {
  const expires = new Date(Date.now() + days * dayMs);
  for (const purpose of purposes) {
    const validTo = new X509Certificate(authorities[purpose].cert).validTo;
    if (new Date(validTo) >= expires) continue;
    throw new InitError(
      `Cannot issue certificates for ${days} days: their authority expires on ${validTo}. Use fewer --days, or run \`meerkat certificates replace-authorities\``,
    );
  }
  return expires;
}

function pathOf(folder: InitFolder, purpose: Purpose, generation: Generation): string {
  return folder.authority(`${purpose}-ca${generation === 'next' ? '.next' : ''}.key`);
}

async function readCredential(path: string): Promise<Credential> {
  try {
    const text = plainBytes(await readBytes(path, fileLimits.storeBytesMax)).toString();
    const certificate = new X509Certificate(text);
    if (!certificate.checkPrivateKey(createPrivateKey(text))) {
      throw new Error('the key does not belong to the certificate');
    }
    return { key: text, cert: certificate.toString() };
  } catch (error) {
    throw new InitError(
      `Cannot read the authority ${path}: ${reasonOf(error)}. Copy the directory back from the place where you keep it; if it is lost, run \`meerkat certificates replace-authorities\``,
    );
  }
}
