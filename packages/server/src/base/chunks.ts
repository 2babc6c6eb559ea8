/**
 * The buffers in which long replies wait. Node allocates each long `Buffer` separately, and its
 * page faults and its collection cost more than encrypting it. So each thread reuses a few.
 */
import { Buffer } from 'node:buffer';
import { serverLimits } from './limits.ts';

const { chunkBytesMax, spareChunksMax } = serverLimits.sendQueue;
const spare: Buffer[] = [];

/** Whether a copy of so many bytes fits into a chunk, and fills at least half of it. */
export function suitsChunk(length: number): boolean {
  return length <= chunkBytesMax && 2 * length >= chunkBytesMax;
}

/** Returns a buffer of `chunkBytesMax` with arbitrary content. */
export function takeChunk(): Buffer {
  return spare.pop() ?? Buffer.allocUnsafeSlow(chunkBytesMax);
}

/** Takes a buffer back that nothing reads any more. Ignores those of other sizes. */
export function releaseChunk(chunk: Buffer): void {
  if (chunk.length === chunkBytesMax && spare.length < spareChunksMax) spare.push(chunk);
}
