/**
 * Parses Java properties as used in ZooKeeper's files: `key=value` or `key: value` on each line,
 * comments after `#` or `!`, and a backslash before the newline of a continued line.
 */
export function parseProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>();
  // A backslash at the end of a comment continues nothing. In Shift JIS, it is half of a letter.
  const lines = text.replace(/\r\n?/g, '\n').matchAll(/[ \t\f]*[#!][^\n]*|(?:[^\\\n]+|\\.?)+/gs);
  for (const [logical] of lines) {
    const line = logical.replace(/\\\n[ \t\f]*/g, '');
    const [, key, value = ''] = /^\s*([^\s#!=:][^\s=:]*)\s*[=:\s]?\s*(.*)$/.exec(line) ?? [];
    if (key !== undefined)
      properties.set(key, value.trimEnd().replace(/\\(u[\da-fA-F]{4}|.)/g, unescape));
  }
  return properties;
}

function unescape(_whole: string, code: string): string {
  return code.length === 1 ? code : String.fromCharCode(Number.parseInt(code.slice(1), 16));
}
