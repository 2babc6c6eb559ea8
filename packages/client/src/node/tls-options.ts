import type { X509Certificate } from 'node:crypto';
import type { SecureContext } from 'node:tls';
import { errorText } from '@meerkat/protocol';
import { fileLimits, plainStore, readBytes } from '@meerkat/protocol/node';
import { type KeyAndChain, readKeyStore, readTrustStore } from '@meerkat/security/tls/stores';
import { Trust } from '@meerkat/security/tls/trust';
import { isBytes } from '../base/bytes.ts';
import { BadArgumentsError } from '../base/errors.ts';
import { ofParts, validateOptions } from '../base/option-spellings.ts';

/**
 * A file or its content: a path, a URL, the text of a PEM file (recognized by `-----BEGIN`), or
 * bytes. Files are read for each connection, so a renewed certificate is used from the next
 * connection on.
 */
export type TlsFile = string | URL | Uint8Array;

/**
 * A key store or trust store: PKCS#12, JKS or PEM, recognized by its content. JKS requires the
 * package `jks-js`, and PKCS#12 with the encryption of Java 8 requires `node-forge`.
 */
export interface TlsStore {
  readonly store: TlsFile;
  readonly passphrase?: string;
}

/** Options of TLS connections, for the `secureClientPort` of servers. */
export interface TlsOptions {
  /** The trusted certificate authorities, PEM. Default: those of Node. */
  readonly ca?: TlsFile | readonly TlsFile[];
  /** The trusted authorities as a store, like Java's `ssl.trustStore.location`. */
  readonly trustStore?: TlsStore;
  /** The client's certificate chain, PEM. Servers use it for the ACL scheme `x509`. */
  readonly cert?: TlsFile;
  /** The private key of `cert`, PEM. */
  readonly key?: TlsFile;
  /** The passphrase of an encrypted `key`. */
  readonly passphrase?: string;
  /**
   * Certificate and key as a store, like Java's `ssl.client.keyStore.location` or
   * `ssl.keyStore.location`. The authorities in it are not trusted.
   */
  readonly keyStore?: TlsStore;
  /**
   * The expected name in the server's certificate, also sent as SNI. Default: the host of the
   * connect string.
   */
  readonly servername?: string;
  /**
   * Whether the name in the server's certificate is checked (Java's `ssl.hostnameVerification`).
   * The certificate must be valid in either case. Default true.
   */
  readonly hostnameVerification?: boolean;
  /** The lowest accepted version of TLS. Default `TLSv1.2`. */
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3';
  /** The cipher suites to offer, in the format of OpenSSL. Default: those of Node. */
  readonly ciphers?: string;
}

/**
 * Reads the files of the options and checks that they fit together. With the result, Node checks
 * servers by its own rules; `tlsDialerOf` applies those of the client.
 *
 * @throws BadArgumentsError when a file cannot be read, a passphrase is wrong, or a key does not
 * belong to its certificate
 */
export async function secureContextOf(options: TlsOptions): Promise<SecureContext> {
  return (await loadTls(options)).secureContext;
}

/** As `secureContextOf`, with the authorities by which servers are checked. */
export async function loadTls(
  options: TlsOptions,
): Promise<{ readonly trust: Trust; readonly secureContext: SecureContext }> {
  const { minVersion = 'TLSv1.2', ciphers } = options;
  const trusted = await readTrusted(options);
  const trust = new Trust(trusted, trusted === null ? "Node's defaults" : 'the trust store');
  const own = await readOwn(options);
  try {
    const secureContext = trust.createContext({
      ...(own === null ? {} : { key: own.key, cert: own.chain.join('') }),
      minVersion,
      ...(ciphers === undefined ? {} : { ciphers }),
    });
    return { trust, secureContext };
  } catch (error) {
    throw unusableFile('tls', describeFiles(options), error);
  }
}

/** @throws BadArgumentsError when options are invalid or contradict each other */
export function validateTls(options: TlsOptions): void {
  validateOptions(
    options,
    [
      'ca',
      'trustStore',
      'cert',
      'key',
      'passphrase',
      'keyStore',
      'servername',
      'hostnameVerification',
      'minVersion',
      'ciphers',
    ],
    ofParts,
  );
  const { ca, trustStore, cert, key, keyStore, servername } = options;
  if ((cert === undefined) !== (key === undefined))
    throw badTls('tls', `${cert === undefined ? 'key' : 'cert'} alone`, 'both cert and key');
  if (cert !== undefined && keyStore !== undefined)
    throw badTls('tls', 'cert and keyStore', 'only one of them');
  if (ca !== undefined && trustStore !== undefined)
    throw badTls('tls', 'ca and trustStore', 'only one of them');
  if (servername !== undefined && (typeof servername !== 'string' || servername === ''))
    throw badTls('tls.servername', JSON.stringify(servername), 'a host name');
  const authorities: unknown[] = Array.isArray(ca) ? ca : [ca];
  const files = [...authorities, cert, key, keyStore?.store, trustStore?.store];
  for (const file of files) {
    if (file === undefined || typeof file === 'string') continue;
    if (file instanceof URL || isBytes(file)) continue;
    throw badTls('tls', `a file of type ${typeof file}`, 'a path, a URL, PEM text or bytes');
  }
}

async function readTrusted(options: TlsOptions): Promise<readonly X509Certificate[] | null> {
  const { ca, trustStore } = options;
  if (trustStore !== undefined) return await readStore('trustStore', trustStore, readAuthorities);
  if (ca === undefined) return null;
  const files = isList(ca) ? ca : [ca];
  const stores = files.map((store) => readStore('ca', { store }, readAuthorities));
  return (await Promise.all(stores)).flat();
}

async function readOwn(options: TlsOptions): Promise<KeyAndChain | null> {
  const { cert, key, passphrase = '', keyStore } = options;
  if (keyStore !== undefined) return await readStore('keyStore', keyStore, readKey);
  if (cert === undefined || key === undefined) return null;
  const parts = [await readTlsFile('cert', cert), await readTlsFile('key', key)];
  try {
    return await readKey(Buffer.concat(parts), passphrase);
  } catch (error) {
    throw unusableFile('tls', describeFiles({ cert, key }), error);
  }
}

function readAuthorities(bytes: Buffer, password: string): Promise<readonly X509Certificate[]> {
  return readTrustStore(bytes, password, 'server');
}

function readKey(bytes: Buffer, passphrase: string): Promise<KeyAndChain> {
  return readKeyStore(bytes, passphrase, 'client');
}

async function readStore<Content>(
  name: string,
  { store, passphrase = '' }: TlsStore,
  read: (bytes: Buffer, passphrase: string) => Promise<Content>,
): Promise<Content> {
  const bytes = await readTlsFile(name, store);
  try {
    return await read(bytes, passphrase);
  } catch (error) {
    throw unusableFile(`tls.${name}`, describeFile(store), error);
  }
}

async function readTlsFile(name: string, file: TlsFile): Promise<Buffer> {
  if (typeof file === 'string' && isPem(file)) return Buffer.from(file);
  if (typeof file === 'string' && /\n.|^[A-Za-z\d+/]{160,}=*\s*$/.test(file)) {
    // Probably a damaged or encoded key, which the error of the file system would quote.
    throw badTls(`tls.${name}`, 'a text without -----BEGIN', 'a path or PEM text');
  }
  try {
    const isContent = isBytes(file);
    return plainStore(
      isContent ? Buffer.from(file) : await readBytes(file, fileLimits.storeBytesMax),
    );
  } catch (error) {
    throw unusableFile(`tls.${name}`, describeFile(file), error);
  }
}

function isList(ca: TlsFile | readonly TlsFile[]): ca is readonly TlsFile[] {
  return Array.isArray(ca);
}

function isPem(text: string): boolean {
  return text.includes('-----BEGIN');
}

/** Lists the given files, without secrets. */
function describeFiles(options: TlsOptions): string {
  const { ca, trustStore, cert, key, keyStore } = options;
  const files = { ca, trustStore: trustStore?.store, cert, key, keyStore: keyStore?.store };
  const named = Object.entries(files).flatMap(([name, file]) => {
    if (file === undefined) return [];
    return [`${name} ${(isList(file) ? file : [file]).map(describeFile).join(', ')}`];
  });
  return named.length === 0 ? 'no files' : named.join('; ');
}

function describeFile(file: TlsFile): string {
  if (isBytes(file)) return `${file.length} bytes`;
  if (file instanceof URL) return file.href;
  return isPem(file) ? 'PEM text' : file;
}

function badTls(option: string, value: string, expected: string): BadArgumentsError {
  const message = `Cannot connect: ${option} is ${value}, expected ${expected}`;
  return new BadArgumentsError({ message });
}

/** @param file what the option contains, without secrets */
function unusableFile(option: string, file: string, cause: unknown): BadArgumentsError {
  const reason = errorText(cause);
  const message = `Cannot connect: ${option} (${file}) cannot be used, ${reason}`;
  return new BadArgumentsError({ message, cause });
}
