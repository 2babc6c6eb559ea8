/**
 * Parses Java properties as used in ZooKeeper's files: `key=value` or `key: value` on each line,
 * comments after `#` or `!`, and a backslash before the newline of a continued line.
 */
export function parseProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>();
  for (const line of text.replace(/\\[\r\n]\s*/g, '').split(/[\r\n]/)) {
    const [, key, value = ''] = /^\s*([^\s#!=:][^\s=:]*)\s*[=:\s]?\s*(.*)$/.exec(line) ?? [];
    if (key !== undefined)
      properties.set(key, value.trimEnd().replace(/\\(u[\da-fA-F]{4}|.)/g, unescape));
  }
  return properties;
}

function unescape(_whole: string, code: string): string {
  return code.length === 1 ? code : String.fromCharCode(Number.parseInt(code.slice(1), 16));
}
