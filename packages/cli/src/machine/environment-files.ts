import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileLimits } from '@meerkat/protocol/node';
import { readNamedText } from '../base/read-text.ts';

/**
 * Returns the texts of the files that an `EnvironmentFile` names, in the order in which systemd
 * reads them. Skips those that are missing, or only for root.
 */
export function readEnvironmentFiles(pattern: string): string {
  return pathsMatching(pattern)
    .flatMap((path) =>
      unlessUnreadable(() => [readNamedText(path, fileLimits.settingsBytesMax, /^\s*[#;]/)]),
    )
    .join('\n\n');
}

/**
 * Expands the wildcards of glob(7). Node's `globSync` also takes `**`, `{a,b}` and `@(a|b)` for
 * syntax, so it finds other files than systemd reads.
 */
export function pathsMatching(pattern: string): string[] {
  if (!/[*?[]/.test(pattern)) return [pattern];
  const expression = expressionOf(basename(pattern));
  return pathsMatching(dirname(pattern)).flatMap((folder) =>
    unlessUnreadable(() => readdirSync(folder))
      .filter((name) => expression.test(name))
      .sort()
      .map((name) => join(folder, name)),
  );
}

function expressionOf(name: string): RegExp {
  const source = name.replace(/\[[!^]?[\w.-]+]|\W/g, (part) => {
    if (part.length > 1) return part.replace('[!', '[^');
    return { '*': '.*', '?': '.' }[part] ?? `\\${part}`;
  });
  // No wildcard matches the dot at the start of a name.
  return new RegExp(`^${name.startsWith('.') ? '' : '(?!\\.)'}${source}$`);
}

function unlessUnreadable(read: () => string[]): string[] {
  try {
    return read();
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'EACCES', 'EISDIR', 'ENOTDIR'].includes(code)) return [];
    throw error;
  }
}
