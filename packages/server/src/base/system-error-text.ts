import { getSystemErrorMap } from 'node:util';

/** An error of the operating system in words: `no such file or directory (ENOENT)`. */
export function systemErrorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, errno } = error as NodeJS.ErrnoException;
  const [, text] = getSystemErrorMap().get(errno ?? 0) ?? [];
  return code === undefined || text === undefined ? error.message : `${text} (${code})`;
}
