/** Members and users in the JSON of the commands that change a folder. */
import type { InitFolder } from './init-folder.ts';
import { type Member, subtreeOf, type Users } from './manifest.ts';

/** `directory` is the one to copy to the host. */
export function memberResults(folder: InitFolder, members: readonly Member[]): object[] {
  return members.map(({ id, host, isObserver, stage }) => ({
    id,
    host,
    role: isObserver ? 'observer' : 'voter',
    isJoining: stage === 'joining',
    directory: folder.member(id),
  }));
}

/** `subtree` is null for a user that is not confined. */
export function userResults(
  folder: InitFolder,
  all: Users,
  names: readonly string[] = all.users,
): object[] {
  return names.map((name) => ({
    name,
    subtree: subtreeOf(name, all) ?? null,
    directory: folder.user(name),
  }));
}
