/** Java's white space. That of JavaScript also has the no-break space and the full-width space. */
const space = String.raw` \t\n\v\f\r`;

/** A word: text without white space, or a quoted string. */
const word = new RegExp(`[${space}]*([^"'][^${space}]*|"[^"]*"|'[^']*')[${space}]*`, 'g');

/** Java's dot matches no line terminator, so zkCli keeps the quotes around one. */
const quoted = /^(["'])([^\n\r\u0085\u2028\u2029]*)\1$/;

const blank = new RegExp(`^[${space}]*$`);

/**
 * Splits a line into words as zkCli does (`ZooKeeperMain.parseCommand`). A word in single or double
 * quotes may contain spaces; the quotes are removed. An unpaired quote is ignored. There are no
 * escape characters.
 */
export function splitWords(line: string): string[] {
  if (blank.test(line)) return [];
  return Array.from(line.matchAll(word), ([, text = '']) => quoted.exec(text)?.[2] ?? text);
}

/** Whether `splitWords` drops a quote of the line, because it has no partner. */
export function hasUnpairedQuote(line: string): boolean {
  return /["']/.test(line.replace(word, ''));
}
