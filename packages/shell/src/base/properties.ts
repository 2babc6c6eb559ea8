/**
 * Parses Java properties as used in ZooKeeper's files: `key=value` or `key: value` on each line,
 * comments after `#` or `!`, and a backslash before the newline of a continued line.
 */
export function parseProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>();
  for (const line of text.replace(/\\[\r\n]\s*/g, '').split(/[\r\n]/)) {
    const [, key, value = ''] = /^\s*([^\s#!=:][^\s=:]*)\s*[=:\s]?\s*(.*)$/.exec(line) ?? [];
    if (key !== undefined) properties.set(key, value.trimEnd().replace(/\\(.)/g, '$1'));
  }
  return properties;
}
