/**
 * Escapes the characters with which text of other clients could control a terminal, break a line
 * or change its direction.
 */
export function printable(text: string): string {
  return text.replace(
    /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * Returns the number of columns that printable text takes in a terminal. `string-width` would add
 * about a fifth to the start time of a command.
 */
export function widthOf(text: string): number {
  return Array.from(text.replace(/[\p{Mn}\p{Cf}]/gu, '').replace(wide, '..')).length;
}

const wide = /[\p{Emoji_Presentation}\p{Script=Han}\u3000-\u30ff\uac00-\ud7a3\uff01-\uff60]/gu;
