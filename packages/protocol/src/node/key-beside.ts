import { existsSync } from 'node:fs';

/**
 * Returns the file with the private key of a key store: `tls.key` for `tls.crt`, as in a Secret of
 * Kubernetes. Returns null if there is no such file.
 */
export function keyBeside(store: string): string | null {
  const file = store.replace(/\.crt$/, '.key');
  return file !== store && existsSync(file) ? file : null;
}
