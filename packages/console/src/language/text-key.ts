/**
 * The short key of an English text in the built translations. With the texts themselves as keys,
 * that file would be half as large again. The build fails if two texts have one key.
 */
export function keyOf(text: string): string {
  let hash = 0;
  for (const character of text) hash = (hash * 257 + character.charCodeAt(0)) % keyCount;
  return hash.toString(36);
}

/** The largest prime below 36 ** 5, so a key has up to five characters. */
const keyCount = 60_466_169;
