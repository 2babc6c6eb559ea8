import { type Compression, DiskError } from '@meerkat/engine';

/** A synchronous implementation of gzip. Browsers have none. */
export interface Gzip {
  compress(bytes: Uint8Array): Uint8Array;
  /** @throws Error if the bytes are damaged */
  decompress(bytes: Uint8Array): Uint8Array;
}

/**
 * Selects the compression of a file; null for none.
 * @throws DiskError `ENOTSUP` for snappy, and for gzip without an implementation
 */
export function gzipFor(path: string, compression: Compression, gzip?: Gzip): Gzip | null {
  if (compression === 'none') return null;
  if (compression === 'snappy' || gzip === undefined) throw new DiskError('ENOTSUP', path, 'open');
  return gzip;
}

/**
 * Returns a copy of the uncompressed content of a file.
 * @throws DiskError `EBADMSG` if it is damaged
 */
export function decompress(content: Uint8Array, path: string, gzip: Gzip | null): Uint8Array {
  if (gzip === null) return content.slice();
  try {
    return gzip.decompress(content);
  } catch {
    throw new DiskError('EBADMSG', path, 'unpack');
  }
}
