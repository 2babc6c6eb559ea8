import { launcherFile } from '../base/invocation.ts';
import { canRead, firstOwnerOf } from './file-owner.ts';
import { becomeUser } from './service-user.ts';

/**
 * Lets a server that was started as root run as the account that can change its files. That account
 * could otherwise make root load any module, and write to any directory.
 *
 * @param args those of `meerkat server`
 * @param dataPathsOf see `RunServerOptions.onStart`
 * @throws Error when the server cannot run as that account
 */
export function leaveRoot(
  args: readonly string[],
  dataPathsOf: (place: string) => readonly string[],
): void {
  const place = args[args.length === 1 ? 0 : 1];
  const user = place === undefined ? null : firstOwnerOf(place, () => dataPathsOf(place));
  if (user === null) return;
  const unreadable = [launcherFile ?? process.execPath, ...(args.length === 1 ? args : [])].find(
    (file) => !canRead(user, file),
  );
  if (unreadable !== undefined) {
    throw new Error(
      `Cannot start as root: the user ${user.uid} can change the files of ${place}, so the server runs as that user, who cannot read ${unreadable}. Put that where the user can read it, or give the files to root`,
    );
  }
  becomeUser(user);
}
