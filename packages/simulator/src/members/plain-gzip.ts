import { crc32 } from '@meerkat/engine';
import type { SimulatedDiskOptions } from '@meerkat/world';

/**
 * Stands in for gzip, with its magic and a checksum around the unchanged bytes. Browsers have no
 * synchronous gzip, and the output of zlib depends on its version.
 */
export const plainGzip: NonNullable<SimulatedDiskOptions['gzip']> = {
  compress(bytes) {
    const file = new Uint8Array(headBytes + bytes.length);
    file.set(headOf(bytes));
    file.set(bytes, headBytes);
    return file;
  },
  decompress(file) {
    const bytes = file.slice(headBytes);
    if (headOf(bytes).some((byte, at) => byte !== file[at])) throw new Error('damaged');
    return bytes;
  },
};

function headOf(bytes: Uint8Array): Uint8Array {
  const sum = crc32(bytes, 0, bytes.length);
  return Uint8Array.of(0x1f, 0x8b, sum >> 24, sum >> 16, sum >> 8, sum);
}

const headBytes = 6;
