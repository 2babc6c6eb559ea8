/** Each change writes the manifest last, so that the same command completes it. */
import { existsSync, readdirSync } from 'node:fs';
import type { ZooKeeper } from '@meerkat/client';
import type { Change } from '../../base/change.ts';
import { commandLine } from '../../base/command-line.ts';
import { expiryAfter } from '../../folder/authorities.ts';
import { authoritiesOf } from '../../folder/change-ensemble.ts';
import { withoutAnswer } from '../../folder/ensemble-record.ts';
import type { FolderOptions, IssuingOptions } from '../../folder/folder-options.ts';
import { InitError, reasonOf } from '../../folder/init-error.ts';
import { InitFolder } from '../../folder/init-folder.ts';
import {
  checkNewUsers,
  checkSubtrees,
  type Manifest,
  parseUsers,
  subtreeOf,
  superuser,
  type Users,
} from '../../folder/manifest.ts';
import { publish, refresh, runOnFolder } from '../../folder/open-folder.ts';
import { userResults } from '../../folder/results.ts';
import { admit, checkAdmission, expel, readAccess } from '../../folder/user-access.ts';
import { writeUserCertificate, writeUserDirectory } from '../../folder/user-files.ts';
import { withSession } from '../../folder/with-session.ts';

/** Runs `meerkat user add`. @param texts as for `parseUsers` */
export function runAddition(texts: readonly string[], options: IssuingOptions): Promise<void> {
  return runOnFolder(options, async (folder, change) => {
    const wanted = parseUsers(texts);
    const path = wanted.users.find((name) => new InitFolder(name).hasManifest);
    if (path !== undefined)
      throw new InitError(`Cannot add ${path}: that is an ensemble folder. Put --folder before it`);
    await refresh(folder, change, true);
    const manifest = await folder.readManifest();
    const exists = (name: string): boolean =>
      manifest.users.includes(name) && subtreeOf(name, manifest) === subtreeOf(name, wanted);
    for (const name of wanted.users.filter(exists)) {
      const files = existsSync(folder.user(name, 'client.pem'))
        ? `See ${folder.user(name, 'connect.txt')}`
        : 'Get its files from the operator that has added it.';
      change.print(`CN=${name} is a user already. ${files}`);
    }
    const users = wanted.users.filter((name) => !exists(name));
    if (users.length > 0) await addUsers(folder, change, { ...wanted, users }, options.days);
    return { users: userResults(folder, wanted) };
  });
}

/** Runs `meerkat user remove`. */
export function runRemoval(name: string, options: FolderOptions): Promise<void> {
  return runOnFolder(options, async (folder, change) => {
    await refresh(folder, change, true);
    await removeUser(folder, change, name);
    return { user: name };
  });
}

/**
 * Admits users to the running ensemble, and writes their files.
 *
 * @throws InitError when a name is in use or the ensemble cannot be reached
 */
async function addUsers(
  folder: InitFolder,
  change: Change,
  added: Users,
  days: number,
): Promise<void> {
  const manifest = await folder.readManifest();
  const names = added.users;
  checkNewUsers(names, manifest.users);
  checkSubtrees({ ...manifest.subtrees, ...added.subtrees });
  const authorities = await authoritiesOf(folder, manifest);
  const expires = expiryAfter(days, authorities);
  await inEnsemble(folder, `add ${names.join(', ')} to the ACL of /`, async (zk) => {
    await checkAdmission(zk, added, folder.path);
    change.mark();
    if (!change.isDryRun) await admit(zk, added);
  });
  if (change.isDryRun) {
    for (const name of names)
      change.print(`Would add ${entryText(name, added)}, with its files in ${folder.user(name)}.`);
    return;
  }
  for (const name of names) {
    await writeUserDirectory(folder, name, { ...manifest, ...added });
    await writeUserCertificate(folder, name, authorities, expires);
  }
  await folder.updateManifest({
    users: [...manifest.users, ...names],
    ...(added.subtrees && { subtrees: { ...manifest.subtrees, ...added.subtrees } }),
  });
  await publish(folder, change);
  for (const name of names) {
    const subtree = subtreeOf(name, added);
    const place = subtree === undefined ? '' : `, and confined it to ${subtree}`;
    change.print(
      `Added CN=${name} to the ACL of /${place}. Next: see ${folder.user(name, 'connect.txt')}`,
    );
  }
  if (added.subtrees !== undefined) change.print(rulesAdvice());
}

/**
 * Blocks a user in the running ensemble, and takes it out of the manifest. Its directory stays. It
 * can be repeated, and also takes a name that only the ACL of `/` has.
 *
 * @throws InitError when it is unknown, or the ensemble cannot be reached
 */
async function removeUser(folder: InitFolder, change: Change, name: string): Promise<void> {
  const manifest = await folder.readManifest();
  const { users, subtrees, removed = [] } = manifest;
  // Only the certificate is left of a user whose addition the ensemble has lost.
  const hasCertificate = name !== superuser && readdirSync(folder.user('')).includes(name);
  const isExpelled = await inEnsemble(folder, `remove ${name}`, async (zk) => {
    const { admitted, blocked } = await readAccess(zk);
    const isIn = [...users, ...admitted.users].includes(name);
    if (!isIn && !removed.includes(name) && !hasCertificate) throw unknownUser(name, manifest);
    if (isIn || !removed.includes(name) || !blocked.includes(name))
      return change.step(`block CN=${name}, and take it out of the ACL of /`, () =>
        expel(zk, name),
      );
    change.print(`CN=${name} is removed already.`);
    return false;
  });
  if (!isExpelled) return;
  const { [name]: _removed, ...rest } = subtrees ?? {};
  await folder.updateManifest({
    users: users.filter((each) => each !== name),
    removed: [...new Set([...removed, name])],
    ...(subtrees && { subtrees: rest }),
  });
  await publish(folder, change);
  change.print(`Blocked CN=${name}, and took it out of the ACL of /. Its znodes stay.`);
  change.print(`Delete ${folder.user(name)}. Keep the rule until its certificates have expired.`);
  change.print(rulesAdvice());
}

async function inEnsemble<T>(
  folder: InitFolder,
  task: string,
  action: (zk: ZooKeeper) => Promise<T>,
): Promise<T> {
  try {
    const server = await folder.server();
    return await withSession(server, folder.connectOptions(), action).catch(withoutAnswer);
  } catch (error) {
    if (error instanceof InitError) throw error;
    throw new InitError(
      `Cannot ${task}: ${reasonOf(error)}. Start the ensemble, or pass its addresses with --server`,
      { cause: error },
    );
  }
}

function unknownUser(name: string, { users, members }: Manifest): InitError {
  if (members[0]?.adopted) {
    return new InitError(
      `Cannot remove ${name}: the clients of an adopted ensemble have passwords and certificates of their own. Lock one out with \`meerkat rules block <client>\`, and take its name from \`meerkat sessions\``,
    );
  }
  const expected =
    users.length === 0 ? 'but there are no users' : `expected one of ${users.join(', ')}`;
  return new InitError(`Cannot remove a user: the name is "${name}", ${expected}`);
}

function entryText(name: string, users: Users): string {
  const subtree = subtreeOf(name, users);
  return `CN=${name} to the ACL of /${subtree === undefined ? '' : `, confined to ${subtree}`}`;
}

function rulesAdvice(): string {
  return `See whether all members enforce it: ${commandLine(['rules'])}`;
}
