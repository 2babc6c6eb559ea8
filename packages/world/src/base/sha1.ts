/**
 * Returns the SHA-1 digest (RFC 3174), 20 bytes, for the `digest` scheme of simulated members. The
 * engine needs the result at once, and browsers offer only an asynchronous function.
 */
export function sha1(bytes: Uint8Array): Uint8Array {
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  const blocks = new DataView(padded.buffer);
  blocks.setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
  let state = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0];
  for (let at = 0; at < padded.length; at += 64) state = digestBlock(state, blocks, at);
  return Uint8Array.from(state.flatMap((word) => [word >> 24, word >> 16, word >> 8, word]));
}

/** Returns the identity of `user:password` (`DigestAuthenticationProvider.generateDigest`). */
export function digestIdOf(credentials: string): string {
  const digest = sha1(new TextEncoder().encode(credentials));
  return `${credentials.split(':', 1)[0]}:${btoa(String.fromCharCode(...digest))}`;
}

function digestBlock(state: readonly number[], blocks: DataView, at: number): number[] {
  const words: number[] = [];
  const back = (count: number): number => words[words.length - count] as number;
  let [a = 0, b = 0, c = 0, d = 0, e = 0] = state;
  for (let i = 0; i < 80; i++) {
    const word =
      i < 16 ? blocks.getInt32(at + 4 * i) : rotate(back(3) ^ back(8) ^ back(14) ^ back(16), 1);
    words.push(word);
    const sum = (rotate(a, 5) + mix(i, b, c, d) + e + word) | 0;
    e = d;
    d = c;
    c = rotate(b, 30);
    b = a;
    a = sum;
  }
  return [a, b, c, d, e].map((word, i) => (word + (state[i] as number)) | 0);
}

/** The function of a step, plus its constant. */
function mix(step: number, b: number, c: number, d: number): number {
  if (step < 20) return ((b & c) | (~b & d)) + 0x5a827999;
  if (step < 40) return (b ^ c ^ d) + 0x6ed9eba1;
  if (step < 60) return ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc;
  return (b ^ c ^ d) + 0xca62c1d6;
}

function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}
