import { stat } from 'node:fs/promises';
import {
  FileContentError,
  fileLimits,
  keyBeside,
  passwordIn,
  plainStore,
  readBytes,
} from '@meerkat/protocol/node';
import {
  type StoreSettings,
  TlsSettingError,
  type TlsSettings,
  UnreadableFileError,
} from '../base/tls-settings.ts';
import type { Role } from '../x509/certificate-fields.ts';
import { StoreError } from './store-content.ts';

/** A store of the settings. */
export interface NamedStore extends StoreSettings {
  /** The beginning of its keys, such as `ssl.server.trustStore`. */
  readonly key: string;
  readonly kind: keyof typeof contents;
}

/**
 * Chooses the stores for the server's role in a handshake (`X509Util.java`). A separate store takes
 * nothing from the common one, not even its password.
 */
export function storesFor(
  settings: TlsSettings,
  role: Role,
): Record<NamedStore['kind'], NamedStore> {
  const { prefix, clientKeyStore, serverTrustStore } = settings;
  const choose = (kind: NamedStore['kind'], separate?: StoreSettings): NamedStore =>
    separate?.location
      ? { ...separate, kind, key: `${prefix}${role}.${kind}` }
      : { ...settings[kind], kind, key: prefix + kind };
  return role === 'client'
    ? { keyStore: choose('keyStore', clientKeyStore), trustStore: choose('trustStore') }
    : { keyStore: choose('keyStore'), trustStore: choose('trustStore', serverTrustStore) };
}

/**
 * Reads a configured store with its password.
 *
 * @throws TlsSettingError
 */
export async function loadStore<Content>(
  { key, kind, location, password, passwordPath }: NamedStore,
  read: (bytes: Buffer, password: string) => Promise<Content>,
): Promise<Content> {
  const remedy = `set it to a PEM, PKCS#12 or JKS file with ${contents[kind]}`;
  if (location === null) throw new TlsSettingError(`${key}.location is missing; ${remedy}`);
  let bytes = await readSettingFile(`${key}.location`, location);
  const keyFile = kind === 'keyStore' && !bytes.includes('PRIVATE KEY') && keyBeside(location);
  if (keyFile) {
    const privateKey = await readSettingFile(`the key of ${key}.location`, keyFile);
    bytes = Buffer.concat([bytes, Buffer.from('\n'), privateKey]);
  }
  const passwordKey = `${key}.${passwordPath === null ? 'password' : 'passwordPath'}`;
  const text =
    passwordPath === null
      ? (password?.reveal() ?? '')
      : await readFileOf(passwordKey, passwordPath, fileLimits.valueBytesMax, passwordIn);
  try {
    return await read(bytes, text);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.kind === 'password') {
      const blanks = text === text.trim() ? '' : ', of which the blanks at its ends are a part';
      throw new TlsSettingError(
        `${passwordKey} does not open ${location}; correct the password${blanks}`,
      );
    }
    const advice = /\.bcfks$/i.test(location)
      ? 'convert BCFKS with keytool -importkeystore -deststoretype PKCS12'
      : remedy;
    throw new TlsSettingError(`${key}.location is ${location}, but ${error.message}; ${advice}`);
  }
}

/**
 * Reads the store, PEM or DER file that a key names.
 *
 * @throws TlsSettingError; an UnreadableFileError when the file cannot be opened
 */
export function readSettingFile(
  key: string,
  path: string,
  bytesMax: number = fileLimits.storeBytesMax,
): Promise<Buffer> {
  return readFileOf(key, path, bytesMax, plainStore);
}

async function readFileOf<Content>(
  key: string,
  path: string,
  bytesMax: number,
  decode: (bytes: Buffer) => Content,
): Promise<Content> {
  try {
    return decode(await readBytes(path, bytesMax));
  } catch (error) {
    if (error instanceof FileContentError)
      throw new TlsSettingError(`${key} is ${path}, but ${error.message}`);
    const { code } = error as NodeJS.ErrnoException;
    throw new UnreadableFileError(
      `${key} is ${path}, which cannot be read (${code}); check the path and its permissions`,
    );
  }
}

/** Whether the mode of a file lets all users read it. Always false on Windows, which has none. */
export async function isReadableByAll(path: string): Promise<boolean> {
  const status = await stat(path).catch(() => null);
  return process.platform !== 'win32' && status !== null && (status.mode & 0o004) !== 0;
}

const contents = {
  keyStore: "the server's key and its certificate",
  trustStore: 'the authorities that sign the certificates of peers',
};
