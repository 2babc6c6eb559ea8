import { gunzipSync, gzipSync } from 'node:zlib';
import type { Gzip } from './compression.ts';

/** Node's gzip, for simulated disks with compressed snapshots. */
export const nodeGzip: Gzip = { compress: gzipSync, decompress: gunzipSync };
