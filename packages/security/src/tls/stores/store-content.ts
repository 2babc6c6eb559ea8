import type { KeyObject, X509Certificate } from 'node:crypto';

/** The entries of a store in any format. */
export interface StoreContent {
  /** A function for each private key, which decrypts it. */
  readonly keys: readonly (() => KeyObject | Promise<KeyObject>)[];
  readonly certificates: readonly X509Certificate[];
  /** The certificates that count in a trust store. */
  readonly trusted: readonly X509Certificate[];
}

/** A key store or trust store cannot be used. */
export class StoreError extends Error {
  override readonly name: string = 'StoreError';
  /** The cause: the password, the content of the store, or a package that is not installed. */
  readonly kind: 'password' | 'content' | 'package';

  constructor(kind: StoreError['kind'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/** The error for a password that does not open a store or a key. */
export function wrongPassword(cause?: unknown): StoreError {
  return new StoreError('password', 'the password is wrong', { cause });
}

/** The error for a store or a key that no password can open here. */
export function unsupportedCipher(name: string): StoreError {
  return new StoreError(
    'content',
    `it is protected with the unsupported algorithm ${name} (encrypt it again with AES)`,
  );
}

/**
 * Imports the optional package that reads a format. Its name is a variable, so that the bundlers of
 * applications do not require it.
 *
 * @throws StoreError when it is not installed
 */
export async function importReader(name: string, format: string): Promise<unknown> {
  try {
    return ((await import(name)) as { default: unknown }).default;
  } catch (cause) {
    throw new StoreError(
      'package',
      `this ${format} store requires the package ${name} (npm install ${name})`,
      { cause },
    );
  }
}
