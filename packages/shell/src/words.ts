/** A word: text without white space, or a quoted string. */
const word = /\s*([^"']\S*|"[^"]*"|'[^']*')\s*/g;

/**
 * Splits a line into words as zkCli does (`ZooKeeperMain.parseCommand`). A word in single or double
 * quotes may contain spaces; the quotes are removed. An unpaired quote is ignored. There are no
 * escape characters.
 */
export function splitWords(line: string): string[] {
  return Array.from(line.trim().matchAll(word), ([, text = '']) => {
    const first = text[0];
    const isQuoted = text.length > 1 && (first === '"' || first === "'") && text.endsWith(first);
    return isQuoted ? text.slice(1, -1) : text;
  });
}

/** Whether `splitWords` drops a quote of the line, because it has no partner. */
export function hasUnpairedQuote(line: string): boolean {
  return line.trim().replace(word, '') !== '';
}
