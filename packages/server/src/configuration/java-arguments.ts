/** Finds the system properties in the arguments of Java, and in the files that they name. */

/** The key and the value of a flag `-Dkey=value`. */
export type JavaProperty = readonly [key: string, value: string];

/** Splits at white space outside of quotes, and removes the quotes, as the JVM does. */
export function wordsOf(text: string): string[] {
  return (text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map(unquoted);
}

/**
 * Returns the properties in their order, with those of `@file` and `-XX:VMOptionsFile=file`.
 *
 * @param read returns the text of such a file
 * @param depth Java follows a file of options in a file of arguments, and no further
 */
export function propertiesIn(
  words: readonly string[],
  read: (path: string) => string,
  depth = 2,
): JavaProperty[] {
  return words.flatMap((word): JavaProperty[] => {
    const [, key, value = ''] = /^-D([^=]+)=(.*)$/s.exec(word) ?? [];
    if (key !== undefined) return [[key, value]];
    const [, path] = /^(?:@(?!@)|-XX:VMOptionsFile=)(.+)$/.exec(word) ?? [];
    if (path === undefined || depth === 0) return [];
    return propertiesIn(wordsOfFile(read(path)), read, depth - 1);
  });
}

/** A file also has comments, and within quotes escapes and continued lines. */
function wordsOfFile(text: string): string[] {
  const words = text.match(/#.*|(?:"(?:\\\r?\n|\\.|[^"\\\n])*"|'[^'\n]*'|[^\s#])+/g) ?? [];
  return words
    .filter((word) => !word.startsWith('#'))
    .map((word) =>
      word.replace(/"((?:\\[\s\S]|[^"\\])*)"|'([^']*)'/g, (_, double?: string, single?: string) =>
        (double ?? single ?? '').replace(/\\\r?\n\s*|\\(.)/g, '$1'),
      ),
    );
}

function unquoted(word: string): string {
  return word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2');
}
