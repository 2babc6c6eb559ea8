import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { backupEnvironmentPath, configuredFile } from './service.ts';
import { asUser, findServiceUser } from './service-user.ts';

/**
 * Lets root act as the service does, if `file` is its zoo.cfg: with its variables for the store,
 * which only root may read, and as its user.
 */
export function asService<T>(
  file: string | null | undefined,
  action: () => Promise<T>,
): Promise<T> {
  const isOwn = process.geteuid?.() === 0 && !!file && resolve(file) === configuredFile();
  const user = isOwn ? findServiceUser() : null;
  if (user === null) return action();
  const text = existsSync(backupEnvironmentPath) ? readFileSync(backupEnvironmentPath, 'utf8') : '';
  for (const [, name = '', , value] of text.matchAll(/^\s*(\w+)\s*=\s*(["']?)(.*?)\2\s*$/gm)) {
    process.env[name] ??= value;
  }
  return asUser(user, action).catch((error: unknown) => {
    if (!(error instanceof Error) || !error.message.includes('EACCES')) throw error;
    throw new Error(
      `${error.message}\nFor ${file}, this command acts as the user of the service, which has the id ${user.uid}. Put the file where that user can reach it`,
      { cause: error },
    );
  });
}
