import type { KeyObject, X509Certificate } from 'node:crypto';

/** The entries of a store in any format. */
export interface StoreContent {
  /** Decrypts the first private key; null if there is none. */
  firstKey(): KeyObject | null;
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
