const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Decodes UTF-8. Malformed bytes become U+FFFD, and a byte order mark is kept. */
export function decodeText(bytes: Uint8Array | null): string {
  return bytes === null ? '' : decoder.decode(bytes);
}

/** Encodes bytes as base64 with padding. */
export function encodeBase64(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
}

/**
 * Decodes base64 as strictly as Java: without white space and with complete groups. Returns
 * undefined for other text.
 */
export function decodeBase64(text: string): Uint8Array | undefined {
  const digits = /^([A-Za-z0-9+/]*)={0,2}$/.exec(text)?.[1];
  if (digits === undefined || digits.length % 4 === 1) return undefined;
  return Uint8Array.from(atob(digits), (character) => character.charCodeAt(0));
}
