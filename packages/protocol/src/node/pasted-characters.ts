/** Characters that web pages, word processors and input methods put in the place of ASCII. */
const kinds: readonly (readonly [pattern: RegExp, name: string, remedy: string])[] = [
  [/[\u00a0\u2007\u202f]/, 'a no-break space', 'delete it or type a plain space'],
  [/\p{Zs}/u, 'a typographic space', 'delete it or type a plain space'],
  [/\p{Cf}/u, 'an invisible character', 'delete it'],
  [/[\u00ab\u00bb\u2018-\u201f]/, 'a typographic quote', 'type the line again in ASCII'],
  [/[\u2010-\u2015\u2212]/, 'a typographic dash', 'type a hyphen'],
  [/[\u3001\u3002\uff01-\uff5e]/, 'a full-width character', 'type it in ASCII'],
];

/**
 * Names the first such character of a text, with the remedy: `a no-break space (U+00A0); delete it
 * or type a plain space`. The result has no other part of the text, which may be a password.
 *
 * @returns null if there is none
 */
export function pastedCharacterIn(text: string): string | null {
  for (const [character] of text.matchAll(/[^\0-\x7f]/gu)) {
    const kind = kinds.find(([pattern]) => pattern.test(character));
    if (kind === undefined) continue;
    const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
    return `${kind[1]} (U+${code}); ${kind[2]}`;
  }
  return null;
}
