/** Quotes a word of a printed command, unless a POSIX shell takes it as it is. */
export function shellWord(word: string): string {
  return /^[\w.,/:@=+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
