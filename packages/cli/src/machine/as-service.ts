import { serviceOf } from './service.ts';
import { asUser, findUser, type User } from './service-user.ts';
import type { Service } from './unit-properties.ts';

/**
 * Lets root act as the service does, if `file` is its zoo.cfg: with its variables for the store,
 * which only root may read, and as its user.
 *
 * @param owner if given, the user must have this id
 */
export function asService<T>(
  file: string | null | undefined,
  action: () => Promise<T>,
  owner?: User['uid'],
): Promise<T> {
  const service = process.geteuid?.() === 0 && file ? serviceOf(file) : null;
  const user = service && findUser(service);
  if (service === null || user === null || user.uid !== (owner ?? user.uid)) return action();
  useVariables(service);
  return asUser(user, action).catch((error: unknown) => {
    if (!(error instanceof Error) || !error.message.includes('EACCES')) throw error;
    throw new Error(
      `${error.message}\nFor ${file}, this command acts as the user of the service, which has the id ${user.uid}. Put the file where that user can reach it`,
      { cause: error },
    );
  });
}

/**
 * Gives this process the service's variables for the store, unless it has its own. The user of the
 * service may own their file, so one such as `LD_PRELOAD` must not reach the programs of root.
 */
export function useVariables(
  { variables }: Service,
  environment: NodeJS.ProcessEnv = process.env,
): void {
  for (const [name, value] of variables) {
    if (/^(AWS|MEERKAT)_|_PROXY$|^TMPDIR$/i.test(name)) environment[name] ??= value;
  }
}
