import type { ZnodeData } from '../schemas/znodes.ts';

/** Returns bytes as text if they are UTF-8 without control characters, else in base64. */
export function encodeData(bytes: Uint8Array | null): ZnodeData {
  if (bytes === null) return { data: null, encoding: 'utf8' };
  const text = textOf(bytes);
  if (text !== null) return { data: text, encoding: 'utf8' };
  let binary = '';
  for (let at = 0; at < bytes.length; at += argumentsMax) {
    binary += String.fromCharCode(...bytes.subarray(at, at + argumentsMax));
  }
  return { data: btoa(binary), encoding: 'base64' };
}

/** The reverse of {@link encodeData}. Returns undefined if the data is not valid base64. */
export function decodeData({ data, encoding }: ZnodeData): Uint8Array | null | undefined {
  if (data === null) return null;
  if (encoding === 'utf8') return encoder.encode(data);
  let binary: string;
  try {
    binary = atob(data);
  } catch {
    return undefined;
  }
  return new Uint8Array(binary.length).map((_, at) => binary.charCodeAt(at));
}

function textOf(bytes: Uint8Array): string | null {
  try {
    const text = strictUtf8.decode(bytes);
    return controlCharacter.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** Keeps a byte order mark, so that the text gives the same bytes again. */
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();
const controlCharacter = /[^\P{Cc}\t\n\r]/u;
const argumentsMax = 8192;
