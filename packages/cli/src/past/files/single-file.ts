import { statSync } from 'node:fs';
import { basename } from 'node:path';
import type { DataFile } from '@meerkat/engine';
import { asZxid } from '@meerkat/protocol';

/** Returns the log or snapshot that an argument names; null when it is left to `openSource`. */
export function singleFile(path: string): DataFile | null {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  if (!isFile || /\.(cfg|conf|properties)$/.test(path)) return null;
  const name = basename(path);
  const digits = /^(?:log|snapshot)\.([\da-f]{1,16})(\.|$)/i.exec(name)?.[1] ?? '0';
  return { path, name, zxid: asZxid(Number.parseInt(digits, 16)) };
}
