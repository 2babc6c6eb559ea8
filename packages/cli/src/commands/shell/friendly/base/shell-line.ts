import { shellWord } from '@meerkat/protocol';

/**
 * Returns a command of this shell with a path. A user may paste it at the prompt, or behind
 * `meerkat shell` in a POSIX shell, so its quotes must mean the same in both. The prompt knows no
 * escapes, and a path that would need one becomes a placeholder.
 */
export function shellLine(command: string, path: string): string {
  const word = shellWord(path);
  if (word === path || word === `'${path}'`) return `${command} ${word}`;
  return /["$`\\!\p{C}\p{Zl}\p{Zp}]/u.test(path) ? `${command} <path>` : `${command} "${path}"`;
}
