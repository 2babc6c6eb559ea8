import { utf8 } from './jute/utf8.ts';

/** Quotes an argument of a command that a user may paste into a POSIX shell. */
export function shellWord(word: string): string {
  if (/^[\w./:@+,-][\w./:@+,=-]*$/.test(word)) return word;
  // Output never has these characters as they are, since they could control the terminal.
  const escaped = word
    .replaceAll("'", "'\\''")
    .replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]+/gu, (text) => `'$'${octal(text)}''`);
  return `'${escaped}'`;
}

function octal(text: string): string {
  return Array.from(utf8(text), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
}
