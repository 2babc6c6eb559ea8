import type { Chunks } from './ports.ts';

/**
 * Returns content as one array.
 *
 * @throws RangeError when it has more than `bytesMax`
 */
export async function collect(content: Chunks, bytesMax: number): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of content) {
    sizeBytes += chunk.length;
    if (sizeBytes > bytesMax) throw new RangeError(`it has more than ${bytesMax} bytes`);
    parts.push(chunk);
  }
  return concatenate(parts);
}

/** Joins arrays. */
export function concatenate(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}

/** Whether `bytes` begins with `prefix`. */
export function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  return prefix.every((byte, index) => bytes[index] === byte);
}

/** Passes content on, and shows each chunk to an observer. */
export async function* observed(
  content: Chunks,
  observe: (chunk: Uint8Array) => void,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of content) {
    observe(chunk);
    yield chunk;
  }
}
